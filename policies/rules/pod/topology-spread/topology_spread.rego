# METADATA
# scope: package
# title: "Replicas run on different nodes"
# description: "Each Deployment or StatefulSet with two or more replicas spreads them by topology constraints or anti-affinity."
# custom:
#   severity: low
#   controls: [iso27001:A.8.14, dora:Art.9.2, nis2:Art.21.2.c]
#   evidence_from: [Deployment, StatefulSet]
#   remedy: "add topologySpreadConstraints with topologyKey kubernetes.io/hostname"
package countersign.rules.pod.topology_spread

import data.countersign.lib.members
import data.countersign.lib.pods
import rego.v1

deny contains pods.with_fix({"msg": sprintf("nothing keeps the %v pods from running on one node", [input.object.spec.replicas]), "path": pods.spec_path}, _fix) if {
	input.object.kind in {"Deployment", "StatefulSet"}
	input.object.spec.replicas >= 2
	not _is_spread
}

_is_spread if count(members.items(pods.spec, "topologySpreadConstraints")) > 0

_is_spread if object.get(pods.spec, ["affinity", "podAntiAffinity"], null) != null

# ScheduleAnyway never keeps a pod from starting, even in a cluster with one node.
_fix := [{"op": "add", "path": sprintf("%s/topologySpreadConstraints", [pods.spec_path]), "value": [constraint]} |
	selector := input.object.spec.selector
	is_object(selector)
	constraint := {"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "ScheduleAnyway", "labelSelector": selector}
]
