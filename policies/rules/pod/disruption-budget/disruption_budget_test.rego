package countersign.set.pod.disruption_budget_test

import data.countersign.lib.samples
import data.countersign.set.pod.disruption_budget as rule
import rego.v1

_web(replicas) := samples.deployment({"replicas": replicas, "template": {"metadata": {"labels": {"app": "web"}}}})

_budget(metadata, spec) := {
	"apiVersion": "policy/v1", "kind": "PodDisruptionBudget",
	"metadata": object.union({"name": "web", "namespace": "shop"}, metadata),
	"spec": object.union({"selector": {"matchLabels": {"app": "web"}}}, spec),
}

_missing := {{"msg": "no PodDisruptionBudget selects the pods", "index": 0, "path": "/spec"}}

test_selected if {
	every spec in [{"maxUnavailable": 1}, {"minAvailable": 2}, {"minAvailable": "50%"}, {"selector": {"matchLabels": null}}] {
		rule.deny == set() with input.objects as [_web(3), _budget({}, spec)]
	}
}

test_a_single_pod_needs_none if {
	rule.deny == set() with input.objects as [_web(1), _web(null)]
}

test_missing if {
	rule.deny == _missing with input.objects as [_web(2)]
	every budget in [_budget({"namespace": "other"}, {}), _budget({}, {"selector": null}), _budget({}, {"selector": {"matchLabels": {"tier": "db"}}})] {
		rule.deny == _missing with input.objects as [_web(2), budget]
	}
}

test_autoscaled if {
	scaler := {"kind": "HorizontalPodAutoscaler", "metadata": {"namespace": "shop"}, "spec": {"maxReplicas": 5, "scaleTargetRef": {"kind": "Deployment", "name": "web"}}}
	rule.deny == _missing with input.objects as [_web(null), scaler]
}

test_several if {
	rule.deny == {{"msg": "2 PodDisruptionBudgets select the pods, so none can be evicted", "index": 0, "path": "/spec"}} with input.objects as [_web(2), _budget({}, {}), _budget({"name": "all"}, {})]
}

test_blocking if {
	every pair in [["maxUnavailable", 0], ["minAvailable", 3], ["minAvailable", "67%"], ["minAvailable", "100%"]] {
		finding := {"msg": "the budget lets no pod be evicted, so nodes cannot be drained", "index": 1, "path": concat("/", ["/spec", pair[0]])}
		rule.deny == {finding} with input.objects as [_web(3), _budget({}, {pair[0]: pair[1]})]
	}
}
