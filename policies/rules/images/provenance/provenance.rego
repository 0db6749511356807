# METADATA
# scope: package
# title: "Images come from an expected build"
# description: "Each image has verified SLSA provenance, with a signer, builder, source and ref that the parameters accept."
# custom:
#   severity: critical
#   controls: [cis:5.5.1, soc2:CC6.8, iso27001:A.5.21, nist-800-53:SR-4, nist-ssdf:PS.3, slsa:build-L1, slsa:build-L2, slsa:verification, nis2:Art.21.2.d]
#   evidence_from: [workloads]
#   remedy: "let the pipeline attest the provenance of this digest, or add its build to the parameters"
#   parameters:
#     type: object
#     additionalProperties: false
#     required: [builds]
#     properties:
#       builds:
#         type: array
#         minItems: 1
#         items:
#           type: object
#           additionalProperties: false
#           required: [images, signers, builders, sources, refs]
#           properties:
#             images: {type: array, minItems: 1, items: {type: string, pattern: '^[a-z0-9.:-]+(/[a-z0-9._-]+)+$'}}
#             signers: {type: array, minItems: 1, items: {type: object, minProperties: 1}}
#             builders: {type: array, minItems: 1, items: {type: string, minLength: 1}}
#             sources: {type: array, minItems: 1, items: {type: string, minLength: 1}}
#             refs: {type: array, minItems: 1, items: {type: string, pattern: '^refs/(heads|tags)/'}}
#       exempt:
#         type: array
#         items: {type: string, pattern: '^[a-z0-9.:-]+(/[a-z0-9._-]+)*$'}
package countersign.rules.images.provenance

import data.countersign.lib.claims
import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("image %q: no build is named for it", [image.ref]), "path": image.path} if {
	some image in input.images
	not _is_exempt(image)
	count(_builds(image)) == 0
}

deny contains {"msg": sprintf("image %q has no digest, so nothing can be proved of it", [image.ref]), "path": image.path} if {
	some image in input.images
	not _is_exempt(image)
	count(_builds(image)) > 0
	not image.digest
}

deny contains {"msg": sprintf("image %q has no verified provenance of the build that is named for it", [image.ref]), "path": image.path} if {
	some image in input.images
	not _is_exempt(image)
	image.digest
	builds := _builds(image)
	count(builds) > 0
	not _is_built(image, builds)
}

# Whether the image meets all conditions of one build. A signer, builder and source from different builds prove nothing together.
_is_built(image, builds) if {
	some build in builds
	claims.built(image.digest, build)
}

# The builds in the parameters that apply to an image. Only the most specific path counts: builds for a whole registry do not apply to an image
# with builds of its own.
_builds(image) := {build |
	some build in input.parameters.builds
	some place in build.images
	_covers(place, image)
	count(split(place, "/")) == _depth(image)
}

_depth(image) := max({count(split(place, "/")) |
	some build in input.parameters.builds
	some place in build.images
	_covers(place, image)
})

_is_exempt(image) if {
	some place in object.get(input.parameters, "exempt", [])
	_covers(place, image)
}

# Compares the parsed parts of the reference, as the rule images.registry does.
_covers(place, image) if {
	image.registry != ""
	parts := split(place, "/")
	lower(image.registry) == parts[0]
	wanted := array.slice(parts, 1, count(parts))
	array.slice(split(image.repository, "/"), 0, count(wanted)) == wanted
}
