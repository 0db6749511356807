# METADATA
# scope: package
# title: "Flux applies with limited rights"
# description: "Each Kustomization and HelmRelease of Flux names a service account."
# custom:
#   severity: medium
#   controls: [soc2:CC6.1, iso27001:A.8.2, nist-800-53:CM-5]
#   evidence_from: [Kustomization, HelmRelease]
#   remedy: "create a service account with the rights of the team, and set spec.serviceAccountName"
package countersign.rules.delivery.flux_account

import rego.v1

deny contains {"msg": "Flux applies this with its own rights, which are those of an administrator", "path": "/spec"} if {
	input.object.kind in {"Kustomization", "HelmRelease"}
	contains(input.object.apiVersion, ".toolkit.fluxcd.io/")
	object.get(input.object, ["spec", "serviceAccountName"], "") == ""
	object.get(input.object, ["spec", "kubeConfig"], null) == null
	object.get(input.object, ["metadata", "namespace"], "") != "flux-system"
}
