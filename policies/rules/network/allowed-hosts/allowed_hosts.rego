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

import rego.v1

# The hosts of Ingresses, Gateways and their routes: {"host", "path"}.
_hosts contains {"host": rule.host, "path": sprintf("/spec/rules/%d/host", [i])} if {
	input.object.kind == "Ingress"
	some i, rule in input.object.spec.rules
	is_string(rule.host)
}

_hosts contains {"host": listener.hostname, "path": sprintf("/spec/listeners/%d/hostname", [i])} if {
	input.object.kind == "Gateway"
	some i, listener in input.object.spec.listeners
	is_string(listener.hostname)
}

_hosts contains {"host": host, "path": sprintf("/spec/hostnames/%d", [i])} if {
	input.object.kind in {"HTTPRoute", "TLSRoute", "GRPCRoute"}
	some i, host in input.object.spec.hostnames
}

deny contains {"msg": sprintf("%s is not an allowed host", [entry.host]), "path": entry.path} if {
	some entry in _hosts
	not _is_allowed(entry.host)
}

_is_allowed(host) if host in input.parameters.hosts

# The entry *.shop.example allows every host below shop.example.
_is_allowed(host) if {
	some entry in input.parameters.hosts
	startswith(entry, "*.")
	endswith(host, trim_prefix(entry, "*"))
}
