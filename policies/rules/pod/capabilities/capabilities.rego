# METADATA
# scope: package
# title: "Containers drop all capabilities"
# description: "Each container drops ALL and adds at most NET_BIND_SERVICE."
# custom:
#   severity: medium
#   controls: [cis:5.2.8, cis:5.2.10, cis:5.2.9, pss:restricted/capabilities, soc2:CC7.1, iso27001:A.8.9, pci-dss:2.2.6, nist-800-53:AC-6, nist-800-53:CM-7]
#   evidence_from: [workloads]
#   remedy: "set capabilities.drop to [ALL] and add nothing but NET_BIND_SERVICE"
package countersign.rules.pod.capabilities

import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains pods.with_fix({"msg": sprintf("container %q does not drop ALL capabilities", [entry.name]), "path": pods.security_path(entry)}, _fix(entry)) if {
	some entry in pods.containers
	not "ALL" in _list(entry, "drop")
	not pods.runs_on_windows(entry)
}

_fix(entry) := [pods.set_security(entry, "capabilities/drop/-", "ALL") | pods.is_fixable(entry)]

deny contains {"msg": sprintf("container %q adds capability %v", [entry.name, capability]), "path": sprintf("%s/securityContext/capabilities/add", [entry.path])} if {
	some entry in pods.written
	some capability in _list(entry, "add")
	capability != "NET_BIND_SERVICE"
}

deny contains {"msg": sprintf("container %q has capabilities that are not lists", [entry.name]), "path": sprintf("%s/securityContext/capabilities", [entry.path])} if {
	some entry in pods.containers
	capabilities := entry.container.securityContext.capabilities
	not _is_readable(capabilities)
}

_is_readable(capabilities) if capabilities == null

_is_readable(capabilities) if {
	is_object(capabilities)
	every key in ["add", "drop"] { _is_list(object.get(capabilities, key, [])) }
}

_is_list(value) if is_array(value)

_is_list(value) if value == null

_list(entry, key) := found if {
	found := entry.container.securityContext.capabilities[key]
	is_array(found)
} else := []
