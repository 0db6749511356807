package countersign.rules.pod.root_default_test

import data.countersign.lib.samples
import data.countersign.rules.pod.root_default as rule
import rego.v1

test_overridden if {
	rule.deny == {
		{"msg": "the pod sets runAsNonRoot to false", "path": "/spec/securityContext/runAsNonRoot"},
		{"msg": "the pod sets runAsUser to 0", "path": "/spec/securityContext/runAsUser"},
	} with input.object as samples.secured({"runAsNonRoot": false, "runAsUser": 0}, {"runAsNonRoot": true, "runAsUser": 1})
}

test_other_user if {
	rule.deny == set() with input.object as samples.secured({"runAsNonRoot": true, "runAsUser": 1}, {})
}
