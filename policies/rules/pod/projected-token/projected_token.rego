# METADATA
# scope: package
# title: "Projected tokens are for one audience and short-lived"
# description: "Each projected service account token names an audience and lasts at most a day."
# custom:
#   severity: medium
#   controls: [soc2:CC6.1, nist-800-53:AC-6]
#   evidence_from: [workloads]
#   remedy: "set audience to the service that gets the token, and expirationSeconds to at most 86400"
package countersign.rules.pod.projected_token

import data.countersign.lib.pods
import rego.v1

_longest := 86400

deny contains pods.malformed[_]

_tokens contains {"volume": object.get(volume, "name", ""), "path": sprintf("%s/volumes/%d/projected/sources/%d/serviceAccountToken", [path, i, k]), "token": source.serviceAccountToken, "pod": path} if {
	some path, pod in pods.settings
	some i, volume in pod.volumes
	some k, source in volume.projected.sources
	is_object(source.serviceAccountToken)
}

deny contains {"msg": sprintf("the token in volume %v is valid for the API server", [entry.volume]), "path": entry.path} if {
	some entry in _tokens
	object.get(entry.token, "audience", "") in {"", null}
	not _is_intended(entry, pods.settings[entry.pod])
}

deny contains {"msg": sprintf("the token in volume %v lasts %v seconds", [entry.volume, seconds]), "path": sprintf("%s/expirationSeconds", [entry.path])} if {
	some entry in _tokens
	seconds := object.get(entry.token, "expirationSeconds", 3600)
	seconds > _longest
}

# The API server adds this volume to a Pod before the webhook sees the Pod.
_is_intended(entry, pod) if {
	input.object.kind == "Pod"
	is_string(entry.volume)
	startswith(entry.volume, "kube-api-access-")
	not pod.automountServiceAccountToken == false
}

# A pod that calls the API with an account of its own can give a short-lived token to a single container.
_is_intended(entry, pod) if {
	not object.get(pod, "serviceAccountName", null) in {null, "", "default"}
	is_number(entry.token.expirationSeconds)
	entry.token.expirationSeconds <= _usual_seconds
}

# The lifetime that Kubernetes asks for in its own volume.
_usual_seconds := 3607
