# METADATA
# scope: package
# title: "Nobody approves certificates of the cluster"
# description: "No ClusterRole allows to approve or sign certificates for Kubernetes' own signers."
# custom:
#   severity: high
#   controls: [cis:5.1.11, soc2:CC6.1, iso27001:A.8.2, pci-dss:7.2.2, nist-800-53:AC-6, dora:Art.9.4.c, nis2:Art.21.2.i]
#   evidence_from: [ClusterRole]
#   remedy: "list only signers of your own in resourceNames"
package countersign.rules.rbac.certificates

import data.countersign.lib.rbac
import rego.v1

deny contains rbac.malformed_role[_]

deny contains {"msg": sprintf("rule %d allows to approve or sign certificates of the cluster", [entry.index]), "path": sprintf("/rules/%d", [entry.index])} if {
	rbac.is_cluster_role
	some entry in rbac.rules
	some verb in entry.rule.verbs
	verb in {"approve", "sign", "*"}
	rbac.covers(entry.rule, "certificates.k8s.io", "signers")
	_has_cluster_signer(entry.rule.resourceNames)
}

_has_cluster_signer(names) if count(names) == 0

_has_cluster_signer(names) if {
	some name in names
	startswith(name, "kubernetes.io/")
}
