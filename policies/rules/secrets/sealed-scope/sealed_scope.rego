# METADATA
# scope: package
# title: "Sealed Secrets belong to one namespace"
# description: "No SealedSecret can be opened in every namespace."
# custom:
#   severity: medium
#   controls: [nsa-cisa:secrets, soc2:CC6.1, iso27001:A.5.17, nist-800-53:IA-5]
#   evidence_from: [SealedSecret]
#   remedy: "seal the value again without --scope cluster-wide"
package countersign.rules.secrets.sealed_scope

import rego.v1

deny contains {"msg": "everybody who can create a SealedSecret in any namespace can read the value", "path": "/metadata/annotations"} if {
	input.object.kind == "SealedSecret"
	input.object.metadata.annotations["sealedsecrets.bitnami.com/cluster-wide"] == "true"
}
