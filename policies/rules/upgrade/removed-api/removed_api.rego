# METADATA
# scope: package
# title: "Objects use API versions that outlast the upgrade"
# description: "No object has an API version that the next version of Kubernetes no longer serves."
# custom:
#   severity: medium
#   controls: []
#   remedy: "move the object to a newer API version before you upgrade the cluster"
#   parameters:
#     type: object
#     default: {}
#     additionalProperties: false
#     properties:
#       target: {type: string, pattern: '^1[.][1-9][0-9]{0,2}$'}
package countersign.rules.upgrade.removed_api

import data.countersign.lib.kubernetes
import data.countersign.lib.removals
import rego.v1

deny contains _result if _removal.minor <= _target

# Kubernetes has three releases a year, so this warns about a year ahead.
warn contains _result if {
	_removal.minor > _target
	_removal.minor <= _target + 2
}

_target := kubernetes.target_minor(input.parameters)

_removal := removals.apis[input.object.apiVersion][input.object.kind] if {
	# Only alpha and beta versions end. Other objects do not pay for building the table.
	is_string(input.object.apiVersion)
	regex.match(`alpha|beta`, input.object.apiVersion)
}

_result := object.union({"msg": message, "path": "/apiVersion"}, _fix) if {
	message := sprintf("Kubernetes 1.%d removes %s %s: %s", [_removal.minor, input.object.apiVersion, input.object.kind, _advice])
}

_advice := sprintf("use %s", [_removal.successor]) if {
	_removal.since <= kubernetes.minor
} else := sprintf("use %s, which exists from 1.%d", [_removal.successor, _removal.since]) if {
	_removal.successor
} else := "no later version is known"

default _fix := {}

_fix := {"fix": [{"op": "replace", "path": "/apiVersion", "value": _removal.successor}]} if {
	_removal.fits
	_removal.since <= kubernetes.minor
}
