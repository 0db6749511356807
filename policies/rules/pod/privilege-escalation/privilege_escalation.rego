# METADATA
# scope: package
# title: "Processes cannot gain privileges"
# description: "Each container sets allowPrivilegeEscalation to false."
# custom:
#   severity: medium
#   controls: [cis:5.2.6, pss:restricted/allowPrivilegeEscalation, nsa-cisa:pod-security-enforcement, soc2:CC7.1, iso27001:A.8.9, pci-dss:2.2.6, nist-800-53:AC-6, nist-800-53:CM-6, nist-ssdf:PW.9]
#   evidence_from: [workloads]
#   remedy: "set securityContext.allowPrivilegeEscalation to false"
package countersign.rules.pod.privilege_escalation

import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains pods.with_fix({"msg": sprintf("container %q allows privilege escalation", [entry.name]), "path": pods.security_path(entry)}, _fix(entry)) if {
	some entry in pods.containers
	object.get(pods.security(entry), "allowPrivilegeEscalation", true) != false
	not pods.runs_on_windows(entry)
}

deny contains {"msg": sprintf("container %q allows privilege escalation", [entry.name]), "path": entry.path} if {
	some entry in pods.fragments
	entry.container.securityContext.allowPrivilegeEscalation == true
}

_fix(entry) := [pods.set_security(entry, "allowPrivilegeEscalation", false) |
	pods.is_fixable(entry)
	pods.is_unset(entry, "allowPrivilegeEscalation")
	not _needs_escalation(pods.security(entry))
]

# The API server refuses allowPrivilegeEscalation: false beside these settings.
_needs_escalation(security) if security.privileged == true

_needs_escalation(security) if {
	some capability in security.capabilities.add
	capability in {"SYS_ADMIN", "CAP_SYS_ADMIN"}
}
