# METADATA
# scope: package
# title: "Flux fetches its sources safely"
# description: "No Flux source is fetched without encryption."
# custom:
#   severity: high
#   controls: [nist-800-53:SC-8]
#   evidence_from: [GitRepository, HelmRepository, OCIRepository, Bucket, ImageRepository]
#   remedy: "use an address with https:// or ssh://, and remove insecure"
package countersign.rules.delivery.flux_transport

import data.countersign.lib.members
import rego.v1

_kinds := {"GitRepository", "HelmRepository", "OCIRepository", "Bucket", "ImageRepository"}

_is_source if {
	input.object.kind in _kinds
	contains(input.object.apiVersion, ".toolkit.fluxcd.io/")
}

deny contains {"msg": "the source is fetched without encryption", "path": "/spec/url"} if {
	_is_source
	startswith(members.text(input.object.spec, "url"), "http://")
}

deny contains {"msg": "the source is fetched without encryption", "path": "/spec/insecure"} if {
	_is_source
	input.object.spec.insecure == true
}
