# METADATA
# scope: package
# title: "Containers have a read-only root file system"
# description: "Each container sets readOnlyRootFilesystem to true."
# custom:
#   severity: low
#   controls: [nsa-cisa:immutable-container-file-systems, soc2:CC6.8, iso27001:A.8.9, nist-800-53:CM-6]
#   evidence_from: [workloads]
#   remedy: "set securityContext.readOnlyRootFilesystem to true and mount an emptyDir where files are written"
package countersign.rules.pod.read_only_root

import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains pods.with_fix({"msg": sprintf("container %q can write its root file system", [entry.name]), "path": pods.security_path(entry)}, _fix(entry)) if {
	some entry in pods.containers
	object.get(pods.security(entry), "readOnlyRootFilesystem", false) != true
	not pods.runs_on_windows(entry)
}

deny contains {"msg": sprintf("container %q can write its root file system", [entry.name]), "path": entry.path} if {
	some entry in pods.fragments
	entry.container.securityContext.readOnlyRootFilesystem == false
}

_fix(entry) := [pods.set_security(entry, "readOnlyRootFilesystem", true) |
	pods.is_fixable(entry)
	pods.is_unset(entry, "readOnlyRootFilesystem")
]
