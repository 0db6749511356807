# METADATA
# scope: package
# title: "Pods use only ordinary volumes"
# description: "Each volume is a claim or holds data that Kubernetes itself provides."
# custom:
#   severity: medium
#   controls: [pss:restricted/volumeTypes, iso27001:A.8.9, nist-800-53:CM-6]
#   evidence_from: [workloads]
#   remedy: "use a persistentVolumeClaim, or an ephemeral volume of a storage class"
package countersign.rules.pod.volume_types

import data.countersign.lib.pods
import rego.v1

_ordinary := {"configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image", "persistentVolumeClaim", "projected", "secret"}

deny contains pods.malformed[_]

deny contains {"msg": sprintf("volume %v is of type %s", [object.get(volume, "name", ""), type]), "path": sprintf("%s/volumes/%d/%s", [path, i, type])} if {
	some path, pod in pods.settings
	some i, volume in pod.volumes
	some type, value in volume
	value != null
	type != "name"
	not type in _ordinary
}
