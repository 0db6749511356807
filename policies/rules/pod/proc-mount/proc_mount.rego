# METADATA
# scope: package
# title: "Containers see a masked /proc"
# description: "No container asks for the unmasked /proc file system, unless its pod has a user namespace of its own."
# custom:
#   severity: high
#   controls: [pss:baseline/procMount, pss:restricted/procMount, nsa-cisa:pod-security-enforcement, soc2:CC7.1, iso27001:A.8.9, pci-dss:2.2.6, nist-800-53:SC-39, nist-800-53:CM-6, nist-ssdf:PW.9]
#   evidence_from: [workloads]
#   remedy: "remove securityContext.procMount"
package countersign.rules.pod.proc_mount

import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("container %q sets procMount to %v", [entry.name, value]), "path": sprintf("%s/securityContext/procMount", [entry.path])} if {
	some entry in pods.written
	value := entry.container.securityContext.procMount
	not value in {null, "Default"}
	not pods.runs_in_user_namespace(entry)
}
