# METADATA
# scope: package
# title: Hosts
# description: The host names that Ingresses, Gateways and routes receive requests for.
package countersign.lib.hosts

import rego.v1

# All hosts of the object: {"host", "path"}.
all contains {"host": rule.host, "path": sprintf("/spec/rules/%d/host", [i])} if {
	input.object.kind == "Ingress"
	some i, rule in input.object.spec.rules
	_is_name(rule.host)
}

all contains {"host": listener.hostname, "path": sprintf("/spec/listeners/%d/hostname", [i])} if {
	some i, listener in input.object.spec.listeners
	input.object.kind in {"Gateway", "ListenerSet", "XListenerSet"}
	_is_name(listener.hostname)
}

all contains {"host": host, "path": sprintf("/spec/hostnames/%d", [i])} if {
	some i, host in input.object.spec.hostnames
	input.object.kind in {"HTTPRoute", "TLSRoute", "GRPCRoute"}
}

# A Gateway of Istio may put a namespace before the host: shop/www.shop.example.
all contains {"host": parts[count(parts) - 1], "path": sprintf("/spec/servers/%d/hosts/%d", [i, k])} if {
	input.object.kind == "Gateway"
	some i, server in input.object.spec.servers
	some k, host in server.hosts
	parts := split(host, "/")
}

all contains {"host": input.object.spec.host, "path": "/spec/host"} if {
	input.object.kind == "Route"
	startswith(input.object.apiVersion, "route.openshift.io/")
	_is_name(input.object.spec.host)
}

_is_name(host) if {
	is_string(host)
	host != ""
}
