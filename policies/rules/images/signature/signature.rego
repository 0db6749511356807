# METADATA
# scope: package
# title: "Images are signed"
# description: "Each image has a signature by one of the signers in the parameters."
# custom:
#   severity: high
#   controls: [nsa-cisa:building-secure-container-images, soc2:CC6.8, iso27001:A.8.19, nist-800-53:CM-14, nist-800-53:SI-7, nist-ssdf:PS.2, nis2:Art.21.2.d]
#   evidence_from: [workloads]
#   remedy: "sign the image in the pipeline, for example with `cosign sign`"
#   parameters:
#     type: object
#     additionalProperties: false
#     required: [signers]
#     properties:
#       signers: {type: array, minItems: 1, items: {type: object, minProperties: 1}}
package countersign.rules.images.signature

import data.countersign.lib.claims
import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("image %q has no signature by an accepted signer", [image.ref]), "path": image.path} if {
	some image in input.images
	not claims.is_signed(claims.digest(image), input.parameters.signers)
}
