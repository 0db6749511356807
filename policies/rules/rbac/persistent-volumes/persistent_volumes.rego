# METADATA
# scope: package
# title: "Only administrators create volumes"
# description: "No ClusterRole allows to create PersistentVolumes."
# custom:
#   severity: medium
#   controls: [cis:5.1.9, soc2:CC6.1, iso27001:A.8.2, pci-dss:7.2.2, nist-800-53:AC-6, dora:Art.9.4.c, nis2:Art.21.2.i]
#   evidence_from: [ClusterRole]
#   remedy: "let a storage class create volumes for claims"
package countersign.rules.rbac.persistent_volumes

import data.countersign.lib.rbac
import rego.v1

deny contains rbac.malformed_role[_]

deny contains {"msg": sprintf("rule %d allows to create PersistentVolumes", [entry.index]), "path": sprintf("/rules/%d", [entry.index])} if {
	rbac.is_cluster_role
	some entry in rbac.rules
	rbac.covers(entry.rule, "", "persistentvolumes")
	some verb in entry.rule.verbs
	verb in {"create", "*"}
}
