# METADATA
# scope: package
# title: "Routes use the hosts of their team"
# description: "Each host of an Ingress, Gateway or route is one that the parameters allow."
# custom:
#   severity: high
#   controls: [iso27001:A.8.20, nist-800-53:SC-7]
#   evidence_from: [Ingress, Gateway, HTTPRoute, TLSRoute, GRPCRoute]
#   remedy: "use a host below an allowed domain, or have the domain added to the parameters"
#   parameters:
#     type: object
#     additionalProperties: false
#     required: [hosts]
#     properties:
#       hosts: {type: array, minItems: 1, items: {type: string, pattern: '^([*][.])?[a-z0-9-]+([.][a-z0-9-]+)*$'}}
package countersign.rules.network.allowed_hosts

import data.countersign.lib.hosts
import data.countersign.lib.members
import rego.v1

deny contains {"msg": sprintf("%s is not an allowed host", [entry.host]), "path": entry.path} if {
	some entry in hosts.all
	not _is_allowed(entry.host)
}

deny contains {"msg": "the rule names no host, so it receives requests for every host", "path": sprintf("/spec/rules/%d", [i])} if {
	input.object.kind == "Ingress"
	some i, rule in input.object.spec.rules
	members.text(rule, "host") == ""
}

deny contains {"msg": "the default backend receives requests for every host", "path": "/spec/defaultBackend"} if {
	input.object.kind == "Ingress"
	is_object(input.object.spec.defaultBackend)
	count(members.items(input.object.spec, "rules")) == 0
}

_is_allowed(host) if host in input.parameters.hosts

# The entry *.shop.example allows every host below shop.example.
_is_allowed(host) if {
	some entry in input.parameters.hosts
	startswith(entry, "*.")
	endswith(host, trim_prefix(entry, "*"))
}
