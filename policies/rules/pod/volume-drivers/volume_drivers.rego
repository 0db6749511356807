# METADATA
# scope: package
# title: "Volumes run no programs on the node"
# description: "No pod has a volume of type flexVolume or gitRepo."
# custom:
#   severity: high
#   controls: [iso27001:A.8.9, nist-800-53:CM-6]
#   evidence_from: [workloads]
#   remedy: "use a CSI driver instead of flexVolume, and an init container that clones into an emptyDir instead of gitRepo"
package countersign.rules.pod.volume_drivers

import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("volume %v is a %s, which runs a program as root on the node", [object.get(volume, "name", ""), type]), "path": sprintf("%s/volumes/%d/%s", [path, i, type])} if {
	some path, pod in pods.settings
	some i, volume in pod.volumes
	some type in ["flexVolume", "gitRepo"]
	volume[type] != null
}
