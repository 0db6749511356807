# METADATA
# scope: package
# title: "Routes name their hosts"
# description: "No Ingress, Gateway or route catches all hosts of a domain."
# custom:
#   severity: low
#   controls: [iso27001:A.8.20, nist-800-53:SC-7]
#   evidence_from: [Ingress, Gateway, HTTPRoute, TLSRoute, GRPCRoute]
#   remedy: "name each host"
package countersign.rules.network.wildcard_host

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

deny contains {"msg": sprintf("%s catches every host of the domain", [entry.host]), "path": entry.path} if {
	some entry in _hosts
	startswith(entry.host, "*")
}
