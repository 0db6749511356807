# METADATA
# scope: package
# title: "Objects use fields that outlast the upgrade"
# description: "No object sets a field that the next version of Kubernetes no longer has."
# custom:
#   severity: medium
#   controls: []
#   remedy: "replace the field as the release notes of that version of Kubernetes describe"
#   parameters:
#     type: object
#     default: {}
#     additionalProperties: false
#     properties:
#       target: {type: string, pattern: '^1[.][1-9][0-9]{0,2}$'}
package countersign.rules.upgrade.removed_field

import data.countersign.lib.kubernetes
import data.countersign.lib.removals
import rego.v1

deny contains {"msg": sprintf("Kubernetes 1.%d removes the field %q", [field.minor, field.name]), "path": field.path} if {
	some field in removals.fields
	field.minor <= kubernetes.target_minor(input.parameters)
}
