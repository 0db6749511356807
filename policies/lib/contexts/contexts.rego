# METADATA
# scope: package
# title: Security contexts
# description: The security contexts of pods and containers, and the annotations of pods, with their JSON pointers.
package countersign.lib.contexts

import data.countersign.lib.pods
import rego.v1

# All security contexts: {"owner", "path", "context"}. The owner is "the pod" or `container "web"`.
all contains {"owner": "the pod", "path": sprintf("%s/securityContext", [path]), "context": pod.securityContext} if {
	some path, pod in pods.settings
	is_object(pod.securityContext)
}

all contains {"owner": sprintf("container %q", [entry.name]), "path": sprintf("%s/securityContext", [entry.path]), "context": context} if {
	some entry in pods.written
	context := pods.security(entry)
	count(context) > 0
}

# The annotations of each pod, by their paths. Older versions of Kubernetes read security settings from them.
annotations[path] := found if {
	some spec_path, _ in pods.specs
	found := _metadata(spec_path).annotations
	is_object(found)
	path := concat("", [trim_suffix(spec_path, "/spec"), "/metadata/annotations"])
}

_metadata(path) := object.get(input.object, array.concat(_way(trim_suffix(path, "/spec")), ["metadata"]), {}) if path == pods.spec_path

_metadata(path) := object.get(input.object, array.concat(array.slice(place.at, 0, count(place.at) - 1), ["metadata"]), {}) if {
	some place in input.embedded.pods
	place.path == path
}

_way(pointer) := [key | some key in split(pointer, "/"); key != ""]
