# METADATA
# scope: package
# title: "Nobody is bound to cluster-admin"
# description: "No binding gives the role cluster-admin, in the cluster or in one namespace."
# custom:
#   severity: high
#   controls: [cis:5.1.1, nsa-cisa:authentication-and-authorization, soc2:CC6.1, iso27001:A.8.2, iso27001:A.5.15, pci-dss:7.2.2, pci-dss:7.2.5, nist-800-53:AC-6, nist-800-53:CM-5, dora:Art.9.4.c, nis2:Art.21.2.i]
#   evidence_from: [RoleBinding, ClusterRoleBinding]
#   remedy: "bind a role with only the required permissions, or the role admin for a single namespace"
package countersign.rules.rbac.cluster_admin

import data.countersign.lib.rbac
import rego.v1

deny contains rbac.malformed_binding[_]

deny contains {"msg": "the binding gives cluster-admin, which allows all", "path": "/roleRef/name"} if {
	rbac.cluster_role == "cluster-admin"
}

deny contains {"msg": "the values give cluster-admin, which allows all", "path": fragment.path} if {
	some fragment in input.fragments
	fragment.role == "cluster-admin"
}
