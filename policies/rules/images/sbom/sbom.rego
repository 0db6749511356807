# METADATA
# scope: package
# title: "Images list their contents"
# description: "Each image has a signed software bill of materials that names at least one package."
# custom:
#   severity: medium
#   controls: [iso27001:A.5.21, pci-dss:6.3.2, nist-800-53:CM-8, nist-ssdf:PS.3, dora:Art.8.4]
#   evidence_from: [workloads]
#   remedy: "attest an SBOM in the pipeline, for example with `syft attest`"
#   parameters:
#     type: object
#     additionalProperties: false
#     required: [signers]
#     properties:
#       signers: {type: array, minItems: 1, items: {type: object, minProperties: 1}}
package countersign.rules.images.sbom

import data.countersign.lib.claims
import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("image %q has no SBOM by an accepted signer", [image.ref]), "path": image.path} if {
	some image in input.images
	not claims.has_sbom(claims.digest(image), input.parameters.signers)
}
