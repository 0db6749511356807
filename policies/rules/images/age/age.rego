# METADATA
# scope: package
# title: "Images were built recently"
# description: "Each image has signed provenance that shows a build within the allowed days."
# custom:
#   severity: low
#   controls: [nist-800-53:SI-2, dora:Art.9.4.f]
#   evidence_from: [workloads]
#   remedy: "build the image again, so that it gets the current packages"
#   parameters:
#     type: object
#     additionalProperties: false
#     required: [signers, days]
#     properties:
#       signers: {type: array, minItems: 1, items: {type: object, minProperties: 1}}
#       days: {type: integer, minimum: 1}
package countersign.rules.images.age

import data.countersign.lib.claims
import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("image %q was not built within the allowed days", [image.ref]), "path": image.path} if {
	some image in input.images
	not _is_recent(claims.digest(image))
}

_is_recent(digest) if {
	some claim in claims.signed(digest, "provenance", input.parameters.signers)
	built := time.parse_rfc3339_ns(_built_at(claim))
	time.parse_rfc3339_ns(input.context.time) - built <= input.parameters.days * _day_ns
}

# The provenance of GitHub has no times. The build signs it, so the proven time of the signature counts.
_built_at(claim) := at if {
	at := claim.normalized.finishedAt
} else := at if {
	at := claim.normalized.startedAt
} else := claim.at

_day_ns := ((24 * 60) * 60) * 1000000000
