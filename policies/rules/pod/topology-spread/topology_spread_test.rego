package countersign.rules.pod.topology_spread_test

import data.countersign.lib.samples
import data.countersign.rules.pod.topology_spread as rule
import rego.v1

_spec(replicas, pod) := {"replicas": replicas, "template": {"spec": object.union({"containers": [{"name": "web"}]}, pod)}}

test_spread if {
	rule.deny == set() with input.object as samples.deployment(_spec(3, {"topologySpreadConstraints": [{"maxSkew": 1}]}))
	rule.deny == set() with input.object as samples.deployment(_spec(3, {"affinity": {"podAntiAffinity": {}}}))
	rule.deny == set() with input.object as samples.deployment(_spec(1, {}))
}

test_together if {
	samples.plain(rule.deny) == {{"msg": "nothing keeps the 3 pods from running on one node", "path": "/spec/template/spec"}} with input.object as samples.deployment(_spec(3, {}))
}

test_fix if {
	selector := {"matchLabels": {"app": "web"}}
	constraint := {"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "ScheduleAnyway", "labelSelector": selector}
	samples.fixes(rule.deny) == {{"op": "add", "path": "/spec/template/spec/topologySpreadConstraints", "value": [constraint]}} with input.object as samples.deployment(object.union(_spec(3, {}), {"selector": selector}))
}
