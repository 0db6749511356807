# METADATA
# scope: package
# title: "Containers do not run as root"
# description: "Each container has runAsNonRoot set to true, in its own settings or those of its pod, and does not run as user ID 0."
# custom:
#   severity: high
#   controls: [cis:5.2.7, pss:restricted/runAsNonRoot, pss:restricted/runAsUser, nsa-cisa:non-root-containers, soc2:CC7.1, iso27001:A.8.9, pci-dss:2.2.6, nist-800-53:AC-6, nist-800-53:CM-6, nist-ssdf:PW.9]
#   evidence_from: [workloads]
#   remedy: "set securityContext.runAsNonRoot to true and use an image whose user is not root"
package countersign.rules.pod.run_as_non_root

import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains pods.with_fix({"msg": sprintf("container %q may run as root", [entry.name]), "path": pods.security_path(entry)}, _fix(entry)) if {
	some entry in pods.containers
	not _is_non_root(entry)
	not pods.runs_in_user_namespace(entry)
}

deny contains {"msg": sprintf("container %q may run as root", [entry.name]), "path": entry.path} if {
	some entry in pods.fragments
	entry.container.securityContext.runAsNonRoot == false
}

# A container that must run as user 0 would not start with runAsNonRoot.
_fix(entry) := [pods.set_security(entry, "runAsNonRoot", true) |
	pods.is_fixable(entry)
	pods.inherited(entry, "runAsNonRoot") == null
	_is_other_user(pods.inherited(entry, "runAsUser"))
]

deny contains {"msg": sprintf("container %q runs as user %v", [entry.name, user]), "path": pods.security_path(entry)} if {
	some entry in pods.written
	user := pods.inherited(entry, "runAsUser")
	not _is_other_user(user)
	not pods.runs_in_user_namespace(entry)
}

_is_non_root(entry) if pods.inherited(entry, "runAsNonRoot") == true

# The user ID must be missing or a number above 0. The text "0" is refused too.
_is_other_user(user) if user == null

_is_other_user(user) if {
	is_number(user)
	user > 0
}
