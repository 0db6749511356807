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
	object.get(image, "tag", "latest") == "latest"
}
