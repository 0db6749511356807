# METADATA
# scope: package
# title: "Flux verifies its sources"
# description: "Each Git, OCI or chart source of Flux has keys or identities that its content must be signed with."
# custom:
#   severity: medium
#   controls: [soc2:CC6.8, iso27001:A.8.19, nist-800-53:CM-14, nist-800-53:SI-7, nist-ssdf:PS.2, nis2:Art.21.2.d]
#   evidence_from: [GitRepository, OCIRepository]
#   remedy: "add spec.verify"
package countersign.rules.delivery.flux_verification

import rego.v1

deny contains {"msg": "everybody who can write to the source decides what runs", "path": "/spec"} if {
	input.object.kind in {"GitRepository", "OCIRepository"}
	contains(input.object.apiVersion, "source.toolkit.fluxcd.io/")
	object.get(input.object, ["spec", "verify"], null) == null
}
