# METADATA
# scope: package
# title: "Containers add only ordinary capabilities"
# description: "No container adds a capability that container runtimes do not give by default."
# custom:
#   severity: high
#   controls: [cis:5.2.9, pss:baseline/capabilities, nsa-cisa:pod-security-enforcement, soc2:CC7.1, iso27001:A.8.9, pci-dss:2.2.6, nist-800-53:AC-6, nist-800-53:CM-6, nist-ssdf:PW.9]
#   evidence_from: [workloads]
#   remedy: "remove the capability from securityContext.capabilities.add; for kubectl debug, use --profile=baseline"
package countersign.rules.pod.added_capabilities

import data.countersign.lib.pods
import rego.v1

# The capabilities that container runtimes give by default.
_ordinary := {
	"AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD",
	"NET_BIND_SERVICE", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
}

deny contains pods.malformed[_]

deny contains {"msg": sprintf("container %q adds capability %v", [entry.name, capability]), "path": sprintf("%s/securityContext/capabilities/add", [entry.path])} if {
	some entry in pods.written
	some capability in entry.container.securityContext.capabilities.add
	not capability in _ordinary
}
