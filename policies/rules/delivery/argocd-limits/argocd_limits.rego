# METADATA
# scope: package
# title: "Argo CD projects have limits"
# description: "No AppProject allows all repositories, all destinations or all cluster-scoped kinds."
# custom:
#   severity: medium
#   controls: [soc2:CC6.1, iso27001:A.8.2, nist-800-53:CM-5]
#   evidence_from: [AppProject]
#   remedy: "list the repositories, namespaces and kinds that the team needs"
package countersign.rules.delivery.argocd_limits

import data.countersign.lib.members
import rego.v1

_is_project if {
	input.object.kind == "AppProject"
	startswith(input.object.apiVersion, "argoproj.io/")
}

deny contains {"msg": "the project allows every repository", "path": sprintf("/spec/sourceRepos/%d", [i])} if {
	_is_project
	some i, repository in input.object.spec.sourceRepos
	repository == "*"
}

deny contains {"msg": "the project allows every namespace", "path": sprintf("/spec/destinations/%d", [i])} if {
	_is_project
	some i, destination in input.object.spec.destinations
	object.get(destination, "namespace", "*") == "*"
}

deny contains {"msg": "the project allows every cluster-scoped kind", "path": sprintf("/spec/clusterResourceWhitelist/%d", [i])} if {
	_is_project
	some i, allowed in input.object.spec.clusterResourceWhitelist
	allowed.kind == "*"

	# A team may own all kinds of its own API group, but not those of Kubernetes.
	regex.match(`^[^.]*$|\*|\.k8s\.io$`, members.text(allowed, "group"))
}
