# METADATA
# scope: package
# title: "Images name a version"
# description: "No image has the tag latest, or neither tag nor digest."
# custom:
#   severity: medium
#   controls: [nist-800-53:CM-2]
#   evidence_from: [workloads]
#   remedy: "name the version that was tested, best with its digest"
package countersign.rules.images.latest

import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("image %q may be another one tomorrow", [image.ref]), "path": image.path} if {
	some image in input.images
	image.repository != ""
	not image.digest
	_is_latest(image)
}

deny contains {"msg": sprintf("image %q may be another one tomorrow", [entry.container.image]), "path": entry.path} if {
	some entry in pods.fragments
	endswith(entry.container.image, ":latest")
}

_is_latest(image) if image.tag == "latest"

_is_latest(image) if {
	not image.tag
	not _gets_tag(image.path)
}

# A chart or an operator adds its own tag to an image in parts, and Kustomize keeps the tag of an image that it renames.
_gets_tag(path) if is_object(_at(split(path, "/")))

_gets_tag(path) if regex.match(`/kustomize/images/\d+$|/baseImage$`, path)

# The runtime gets the image of a container as it is written. Any other may be completed from the chart, or from a field beside it.
_gets_tag(path) if {
	not regex.match(`/(\w*[cC]ontainers|sidecars|steps|volumes)/\d+/image(/reference)?$|/(container|script)/image$`, path)
	_is_completed(path)
}

_is_completed(path) if {
	regex.match(`^/spec/(values|forProvider/values|(template/spec/)?(source|sources/\d+)/helm/valuesObject)/`, path)
	steps := split(path, "/")
	beside := _at(array.slice(steps, 0, count(steps) - 1))
	not "latest" in {beside[key] | some key in ["tag", "imageTag"]}
}

_is_completed(path) if {
	steps := split(path, "/")
	some up in [1, 2]
	some key in ["tag", "imageTag", "version", "channel"]
	_is_near(up)
	version := _at(array.slice(steps, 0, count(steps) - up))[key]
	not version in {"", "latest", null}
}

_is_near(1)

# A Plan of the System Upgrade Controller has the version one level higher.
_is_near(2) if startswith(input.object.apiVersion, "upgrade.cattle.io/")

_at(steps) := object.get(input.object, [_key(step) | some i, step in steps; i > 0], null)

_key(step) := to_number(step) if {
	regex.match(`^\d{1,6}$`, step)
} else := replace(replace(step, "~1", "/"), "~0", "~")
