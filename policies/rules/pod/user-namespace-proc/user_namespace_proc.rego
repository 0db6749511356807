# METADATA
# scope: package
# title: "Pods in a user namespace see a masked /proc too"
# description: "No container in a user namespace asks for the unmasked /proc file system."
# custom:
#   severity: medium
#   controls: [pss:restricted/procMount, iso27001:A.8.9, nist-800-53:SC-39]
#   evidence_from: [workloads]
#   remedy: "remove securityContext.procMount"
package countersign.rules.pod.user_namespace_proc

import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("container %q sets procMount to %v in its user namespace", [entry.name, value]), "path": sprintf("%s/securityContext/procMount", [entry.path])} if {
	some entry in pods.containers
	value := entry.container.securityContext.procMount
	not value in {null, "Default"}
	pods.pod_of(entry).hostUsers == false
}
