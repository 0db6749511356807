# METADATA
# scope: package
# title: "Flux receivers check who calls"
# description: "No Flux Receiver accepts calls without a signature or token."
# custom:
#   severity: medium
#   controls: [iso27001:A.5.15, nist-800-53:CM-5]
#   evidence_from: [Receiver]
#   remedy: "set type to generic-hmac, or to the type of your Git server"
package countersign.rules.delivery.flux_receiver

import rego.v1

deny contains {"msg": "everybody who knows the address can start a delivery", "path": "/spec/type"} if {
	input.object.kind == "Receiver"
	contains(input.object.apiVersion, "notification.toolkit.fluxcd.io/")
	input.object.spec.type == "generic"
}
