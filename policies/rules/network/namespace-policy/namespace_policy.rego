# METADATA
# scope: package
# title: "Each namespace has a network policy"
# description: "Each namespace with workloads has a NetworkPolicy."
# custom:
#   severity: medium
#   controls: [cis:5.3.2, nsa-cisa:network-separation-and-hardening, soc2:CC6.6, iso27001:A.8.22, pci-dss:1.3.1, nist-800-53:SC-7, dora:Art.9.4.b]
#   evidence_from: [workloads]
#   remedy: "add a NetworkPolicy to the namespace, or list the namespace in the parameter exempt if its policies come from elsewhere"
#   kinds: [Namespace, NetworkPolicy, CiliumNetworkPolicy, Pod, Deployment, StatefulSet, DaemonSet, ReplicaSet, ReplicationController, Job, CronJob, Rollout]
#   parameters:
#     type: object
#     default: {}
#     additionalProperties: false
#     properties:
#       exempt: {type: array, items: {type: string, minLength: 1}}
package countersign.set.network.namespace_policy

import data.countersign.lib.selectors
import rego.v1

# One finding for each namespace, at its first workload.
deny contains {"msg": _message(namespace), "index": min(indexes), "path": "/metadata"} if {
	some namespace, indexes in _workloads
	not namespace in _covered
}

# A Namespace is often created apart from its content, so its policy may be in another check.
warn contains {"msg": _message(item.metadata.name), "index": index, "path": "/metadata"} if {
	some index, item in input.objects
	item.kind == "Namespace"
	item.apiVersion == "v1"
	not item.metadata.name in _covered
	not _workloads[item.metadata.name]
}

_message("") := "the objects without a namespace have no NetworkPolicy"

_message(namespace) := sprintf("namespace %q has no NetworkPolicy", [namespace]) if namespace != ""

_workloads[selectors.namespace(item)] contains index if {
	some index, item in input.objects
	item.kind in _running
}

_running := {"Pod", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Job", "CronJob", "Rollout"}

_covered contains namespace if some namespace in input.parameters.exempt

_covered contains selectors.namespace(item) if {
	some item in input.objects
	item.kind in {"NetworkPolicy", "CiliumNetworkPolicy"}
	split(item.apiVersion, "/")[0] in {"networking.k8s.io", "cilium.io", "projectcalico.org", "crd.projectcalico.org"}
}
