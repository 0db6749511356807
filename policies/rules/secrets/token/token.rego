# METADATA
# scope: package
# title: "Service account tokens expire"
# description: "No Secret asks for a service account token without an end."
# custom:
#   severity: high
#   controls: [nsa-cisa:secrets, soc2:CC6.1, iso27001:A.5.17, nist-800-53:IA-5]
#   evidence_from: [Secret]
#   remedy: "use a projected token or `kubectl create token`, which expire"
package countersign.rules.secrets.token

import rego.v1

deny contains {"msg": "the Secret gets a token that never expires", "path": "/type"} if {
	input.object.apiVersion == "v1"
	input.object.kind == "Secret"
	input.object.type == "kubernetes.io/service-account-token"
}
