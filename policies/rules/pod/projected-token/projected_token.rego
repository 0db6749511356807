# METADATA
# scope: package
# title: "Projected tokens are for one audience and short-lived"
# description: "Each projected service account token names an audience and lasts at most a day."
# custom:
#   severity: medium
#   controls: [cis:5.1.6, soc2:CC6.1, nist-800-53:AC-6]
#   evidence_from: [workloads]
#   remedy: "set audience to the service that gets the token, and expirationSeconds to at most 86400"
package countersign.rules.pod.projected_token

import data.countersign.lib.pods
import rego.v1

_longest := 86400

deny contains pods.malformed[_]

_tokens contains {"volume": object.get(volume, "name", ""), "path": sprintf("%s/volumes/%d/projected/sources/%d/serviceAccountToken", [path, i, k]), "token": source.serviceAccountToken} if {
	some path, pod in pods.settings
	some i, volume in pod.volumes
	some k, source in volume.projected.sources
	is_object(source.serviceAccountToken)
}

deny contains {"msg": sprintf("the token in volume %v is valid for the API server", [entry.volume]), "path": entry.path} if {
	some entry in _tokens
	object.get(entry.token, "audience", "") in {"", null}
}

deny contains {"msg": sprintf("the token in volume %v lasts %v seconds", [entry.volume, seconds]), "path": sprintf("%s/expirationSeconds", [entry.path])} if {
	some entry in _tokens
	seconds := object.get(entry.token, "expirationSeconds", 3600)
	seconds > _longest
}
