# METADATA
# scope: package
# title: "Flux sources name one revision"
# description: "Each Git or OCI source of Flux names a commit, a digest or the tag of one version."
# custom:
#   severity: medium
#   controls: [iso27001:A.8.19, nist-800-53:CM-2]
#   evidence_from: [GitRepository, OCIRepository]
#   remedy: "set commit, digest or the tag of a release in spec.ref"
package countersign.rules.delivery.flux_pin

import rego.v1

deny contains {"msg": "the source follows a branch, a range or a moving tag", "path": "/spec/ref"} if {
	input.object.kind in {"GitRepository", "OCIRepository"}
	startswith(input.object.apiVersion, "source.toolkit.fluxcd.io/")
	not _is_pinned
	not _is_bootstrap
}

# Flux uses the first of these members that is set.
_stated := [[name, value] |
	some name in ["digest", "commit", "name", "semver", "tag"]
	value := input.object.spec.ref[name]
	is_string(value)
	value != ""
]

_is_pinned if _is_exact(_stated[0][0], _stated[0][1])

_is_exact(name, _) if name in {"digest", "commit"}

_is_exact("name", value) if {
	startswith(value, "refs/tags/")
	_is_release(value)
}

_is_exact("semver", value) if regex.match(`^=?v?\d+\.\d+\.\d+([-+][0-9A-Za-z.+-]+)?$`, value)

_is_exact("tag", value) if _is_release(value)

_is_release(tag) if regex.match(`\d+[.-]\d+[.-]\d+|[0-9a-f]{7}`, tag)

# The repository that contains this source cannot name its own commit.
_is_bootstrap if {
	input.object.metadata.name == "flux-system"
	input.object.metadata.namespace == "flux-system"
}
