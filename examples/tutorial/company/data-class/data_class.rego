# METADATA
# scope: package
# title: Workloads state the class of their data
# description: Each workload says whether its data is public, internal or confidential.
# custom:
#   severity: high
#   controls: [iso27001:A.5.12]
#   evidence_from: [Deployment, StatefulSet, DaemonSet, CronJob]
#   remedy: set the label data-class to public, internal or confidential
package countersign.rules.company.data_class

_kinds := {"Deployment", "StatefulSet", "DaemonSet", "CronJob"}

_label := "data-class"

# The value of the label, or "" if the object has none.
_value := object.get(input.object, ["metadata", "labels", _label], "")

# An object is denied if every line between the braces is true.
deny contains {"msg": msg, "path": "/metadata"} if {
	input.object.kind in _kinds
	_value in {"", null}
	msg := sprintf("the label %q is missing", [_label])
}

deny contains {"msg": msg, "path": "/metadata/labels"} if {
	input.object.kind in _kinds
	not _value in {"", null}
	not _value in {"public", "internal", "confidential"}
	msg := sprintf("the data class %q is unknown", [_value])
}
