# METADATA
# scope: package
# title: "Containers see a masked /proc"
# description: "No container asks for the unmasked /proc file system, unless its pod has a user namespace of its own."
# custom:
#   severity: high
#   controls: [pss:baseline/procMount, soc2:CC6.6, iso27001:A.8.9, pci-dss:2.2.6, nist-800-53:SC-39]
#   evidence_from: [workloads]
#   remedy: "remove securityContext.procMount"
#   parameters:
#     type: object
#     default: {}
#     additionalProperties: false
#     properties:
#       kubernetes: {type: string, pattern: '^1[.][0-9]+$'}
package countersign.rules.pod.proc_mount

import data.countersign.lib.contexts
import data.countersign.lib.pods
import rego.v1

_minor := to_number(split(object.get(input.parameters, "kubernetes", "1.37"), ".")[1])

deny contains pods.malformed[_]

deny contains {"msg": sprintf("container %q sets procMount to %v", [entry.name, value]), "path": sprintf("%s/securityContext/procMount", [entry.path])} if {
	some entry in pods.containers
	value := object.get(pods.security(entry), "procMount", null)
	not value in {null, "Default"}
	not _is_harmless
}

_is_harmless if {
	_minor >= 35
	contexts.has_user_namespace
}
