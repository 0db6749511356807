# METADATA
# scope: package
# title: "Nobody changes the kinds of others"
# description: "No ClusterRole allows to change CustomResourceDefinitions or API services without naming them."
# custom:
#   severity: medium
#   controls: [soc2:CC6.1, iso27001:A.8.2, pci-dss:7.2.2, nist-800-53:AC-6, dora:Art.9.4.c, nis2:Art.21.2.i]
#   evidence_from: [ClusterRole]
#   remedy: "list the definitions in resourceNames"
package countersign.rules.rbac.definitions

import data.countersign.lib.rbac
import rego.v1

deny contains rbac.malformed_role[_]

_definitions := [["apiextensions.k8s.io", "customresourcedefinitions"], ["apiregistration.k8s.io", "apiservices"]]

deny contains {"msg": sprintf("rule %d allows to change all %s", [entry.index, resource]), "path": sprintf("/rules/%d", [entry.index])} if {
	rbac.is_cluster_role
	some entry in rbac.rules
	some [group, resource] in _definitions
	rbac.covers(entry.rule, group, resource)
	some verb in entry.rule.verbs
	verb in {"update", "patch", "delete", "deletecollection", "*"}
	count(entry.rule.resourceNames) == 0
}
