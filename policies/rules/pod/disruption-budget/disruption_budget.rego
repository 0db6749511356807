# METADATA
# scope: package
# title: "Replicas have a disruption budget"
# description: "Each workload with two or more replicas has exactly one PodDisruptionBudget, and each budget lets a pod be evicted."
# custom:
#   severity: low
#   controls: [iso27001:A.8.14, dora:Art.9.2, nis2:Art.21.2.c]
#   evidence_from: [Deployment, StatefulSet]
#   remedy: "select the pods with exactly one PodDisruptionBudget, for example with maxUnavailable: 1"
#   kinds: [Deployment, StatefulSet, ReplicaSet, ReplicationController, Rollout, HorizontalPodAutoscaler, PodDisruptionBudget]
package countersign.set.pod.disruption_budget

import data.countersign.lib.selectors
import rego.v1

deny contains {"msg": "no PodDisruptionBudget selects the pods", "index": index, "path": "/spec"} if {
	some index, workload in _workloads
	workload.replicas >= 2
	not _selecting[index]
}

# The API server refuses to evict a pod that has several budgets.
deny contains {"msg": sprintf("%d PodDisruptionBudgets select the pods, so none can be evicted", [count(budgets)]), "index": index, "path": "/spec"} if {
	some index, selecting in _selecting
	budgets := {input.objects[budget].metadata.name | some budget in selecting}
	count(budgets) > 1
}

deny contains {"msg": "the budget lets no pod be evicted, so nodes cannot be drained", "index": index, "path": sprintf("/spec/%s", [member])} if {
	some index, _ in _budgets
	some member, value in input.objects[index].spec
	_blocks(member, value, index)
}

_blocks("maxUnavailable", value, _) if value in {0, "0%"}

_blocks("minAvailable", "100%", _) := true

_blocks("minAvailable", value, budget) if {
	pods := sum([_workloads[index].replicas | some index in _selected[budget]])
	pods > 0
	_required(value, pods) >= pods
}

_required(value, _) := value if is_number(value)

_required(value, pods) := ceil((to_number(trim_suffix(value, "%")) * pods) / 100) if {
	is_string(value)
	regex.match(`^[1-9][0-9]*%$`, value)
}

_workloads[index] := {"namespace": selectors.namespace(item), "labels": labels, "replicas": _replicas(item)} if {
	some index, item in input.objects
	item.kind in {"Deployment", "StatefulSet", "ReplicaSet", "ReplicationController", "Rollout"}
	labels := item.spec.template.metadata.labels
	not item.metadata.ownerReferences[0]
}

# The most pods that a workload runs. An autoscaler overrides spec.replicas.
_replicas(item) := most if {
	most := max(_scaled[[selectors.namespace(item), item.kind, item.metadata.name]])
} else := item.spec.replicas if {
	is_number(item.spec.replicas)
} else := 1

_scaled[[selectors.namespace(item), target.kind, target.name]] contains item.spec.maxReplicas if {
	some item in input.objects
	item.kind == "HorizontalPodAutoscaler"
	is_number(item.spec.maxReplicas)
	target := item.spec.scaleTargetRef
}

_budgets[index] := item.spec.selector if {
	some index, item in input.objects
	item.kind == "PodDisruptionBudget"
	startswith(item.apiVersion, "policy/")

	# In the beta version, an empty selector selects no pods.
	[item.apiVersion, item.spec.selector] != ["policy/v1beta1", {}]
}

# The indexes of workloads by namespace, and by each label in it. Comparing every budget with every workload would be slow in large sets.
_having[[workload.namespace]] contains index if some index, workload in _workloads

_having[[workload.namespace, key, value]] contains index if {
	some index, workload in _workloads
	some key, value in workload.labels
}

# The workloads that have the rarest label of a selector.
_candidates(namespace, selector) := _having[rarest] if {
	keys := array.concat([[namespace]], [[namespace, key, value] | some key, value in selector.matchLabels])
	[_, rarest] := min([[count(_having[key]), key] | some key in keys])
}

# The workloads of each budget, and the budgets of each workload.
_selected[budget] contains index if {
	some budget, selector in _budgets
	some index in _candidates(selectors.namespace(input.objects[budget]), selector)
	selectors.matches(selector, _workloads[index].labels)
}

_selecting[index] contains budget if {
	some budget, selected in _selected
	some index in selected
}
