# METADATA
# scope: package
# title: "Nobody switches off admission control"
# description: "No role allows to change webhooks for admission, or admission policies."
# custom:
#   severity: high
#   controls: [cis:5.1.12, soc2:CC6.1, iso27001:A.8.2, pci-dss:7.2.2, nist-800-53:AC-6, nist-800-53:CM-5, dora:Art.9.4.c, nis2:Art.21.2.i]
#   evidence_from: [Role, ClusterRole]
#   remedy: "leave these rights to cluster administrators, or list the names in resourceNames"
package countersign.rules.rbac.admission

import data.countersign.lib.rbac
import rego.v1

deny contains rbac.malformed_role[_]

_guards := {
	"mutatingwebhookconfigurations", "validatingwebhookconfigurations", "mutatingadmissionpolicies", "mutatingadmissionpolicybindings",
	"validatingadmissionpolicies", "validatingadmissionpolicybindings",
}

deny contains {"msg": sprintf("rule %d allows to change %s", [entry.index, concat(", ", sort(guards))]), "path": sprintf("/rules/%d", [entry.index])} if {
	rbac.is_cluster_role
	some entry in rbac.rules
	guards := {guard | some guard in _guards; rbac.covers(entry.rule, "admissionregistration.k8s.io", guard)}
	count(guards) > 0
	some verb in entry.rule.verbs
	verb in {"create", "update", "patch", "delete", "deletecollection", "*"}
	count(entry.rule.resourceNames) == 0
}
