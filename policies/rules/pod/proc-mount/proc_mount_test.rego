package countersign.rules.pod.proc_mount_test

import data.countersign.lib.samples
import data.countersign.rules.pod.proc_mount as rule
import rego.v1

test_masked if {
	rule.deny == set() with input.object as samples.container({})
	rule.deny == set() with input.object as samples.container({"securityContext": {"procMount": "Default"}})
}

_unmasked := samples.container({"securityContext": {"procMount": "Unmasked"}})

_finding := {"msg": "container \"web\" sets procMount to Unmasked", "path": "/spec/containers/0/securityContext/procMount"}

test_unmasked if {
	rule.deny == {_finding} with input.object as _unmasked
}

test_user_namespace if {
	pod := object.union(_unmasked, {"spec": {"hostUsers": false}})
	rule.deny == set() with input.object as pod with input.context.environment.kubernetes as "1.35"
	rule.deny == {_finding} with input.object as pod with input.context.environment.kubernetes as "1.34"
}
