# METADATA
# scope: package
# title: "Containers are not privileged"
# description: "No container sets securityContext.privileged or windowsOptions.hostProcess to anything but false, or procMount to anything but Default."
# custom:
#   severity: critical
#   controls: [cis:5.2.2, pss:baseline/privileged, nsa-cisa:pod-security-enforcement, soc2:CC7.1, iso27001:A.8.9, pci-dss:2.2.6, nist-800-53:AC-6, nist-800-53:CM-6, nist-800-53:SC-39, nist-ssdf:PW.9]
#   evidence_from: [workloads]
#   remedy: "remove privileged, windowsOptions.hostProcess and procMount from securityContext, or set them to false and Default"
package countersign.rules.pod.privileged

import data.countersign.lib.members
import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("container %q runs privileged", [entry.name]), "path": sprintf("%s/securityContext/privileged", [entry.path])} if {
	some entry in pods.written
	members.is_on(entry.container.securityContext.privileged)
}

# A host process on Windows has the same power as a privileged container on Linux.
deny contains {"msg": sprintf("container %q is a host process", [entry.name]), "path": sprintf("%s/securityContext/windowsOptions/hostProcess", [entry.path])} if {
	some entry in pods.written
	members.is_on(entry.container.securityContext.windowsOptions.hostProcess)
}

deny contains {"msg": "the pod runs host processes", "path": sprintf("%s/securityContext/windowsOptions/hostProcess", [path])} if {
	some path, pod in pods.settings
	members.is_on(pod.securityContext.windowsOptions.hostProcess)
}

deny contains {"msg": sprintf("container %q sees all of /proc", [entry.name]), "path": sprintf("%s/securityContext/procMount", [entry.path])} if {
	some entry in pods.written
	mount := entry.container.securityContext.procMount
	not mount in {null, "Default"}
	not pods.runs_in_user_namespace(entry)
}
