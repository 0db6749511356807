# METADATA
# scope: package
# title: "Nobody runs commands in all pods"
# description: "No ClusterRole allows to run commands in pods, or to attach to them."
# custom:
#   severity: high
#   controls: [nsa-cisa:authentication-and-authorization, soc2:CC6.1, iso27001:A.8.2, pci-dss:7.2.2, nist-800-53:AC-6, nist-800-53:CM-5, dora:Art.9.4.c, nis2:Art.21.2.i]
#   evidence_from: [ClusterRole]
#   remedy: "use a Role in the namespace"
package countersign.rules.rbac.exec

import data.countersign.lib.rbac
import rego.v1

deny contains rbac.malformed_role[_]

# A GET request can be upgraded to a stream, so `get` is enough for exec and attach.
_verbs := {
	"pods/exec": {"create", "get", "update", "patch", "*"},
	"pods/attach": {"create", "get", "update", "patch", "*"},
	"pods/ephemeralcontainers": {"create", "update", "patch", "*"},
}

deny contains {"msg": sprintf("rule %d allows %s in every namespace", [entry.index, resource]), "path": sprintf("/rules/%d", [entry.index])} if {
	rbac.is_cluster_role
	some entry in rbac.rules
	some resource, verbs in _verbs
	rbac.covers(entry.rule, "", resource)
	count({verb | some verb in entry.rule.verbs; verb in verbs}) > 0
	count(entry.rule.resourceNames) == 0
}
