package countersign.rules.pod.liveness_probe_test

import data.countersign.lib.samples
import data.countersign.rules.pod.liveness_probe as rule
import rego.v1

_probed(live, ready) := samples.deployment({"template": {"spec": {"containers": [{"name": "web", "livenessProbe": live, "readinessProbe": ready}]}}})

test_different_or_more_patient if {
	rule.deny == set() with input.object as _probed({"httpGet": {"path": "/live"}}, {"httpGet": {"path": "/ready"}})
	rule.deny == set() with input.object as _probed({"httpGet": {"path": "/"}, "failureThreshold": 6}, {"httpGet": {"path": "/"}})
}

test_same if {
	samples.plain(rule.deny) == {{"msg": "container \"web\" is restarted as soon as it is not ready", "path": "/spec/template/spec/containers/0/livenessProbe"}} with input.object as _probed({"httpGet": {"path": "/"}}, {"httpGet": {"path": "/"}, "periodSeconds": 10})
}

test_fix if {
	probe := {"httpGet": {"path": "/"}}
	samples.fixes(rule.deny) == {{"op": "add", "path": "/spec/template/spec/containers/0/livenessProbe/failureThreshold", "value": 6}} with input.object as _probed(probe, probe)
	samples.fixes(rule.deny) == set() with input.object as _probed(object.union(probe, {"failureThreshold": 2}), probe)
}

test_null_probes if {
	rule.deny == set() with input.object as _probed(null, null)
}
