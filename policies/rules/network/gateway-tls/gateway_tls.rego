# METADATA
# scope: package
# title: "Gateways encrypt their listeners"
# description: "Each listener of a Gateway uses TLS, except one for HTTP on port 80 beside an encrypted one."
# custom:
#   severity: medium
#   controls: [nsa-cisa:network-separation-and-hardening, soc2:CC6.7, iso27001:A.8.24, pci-dss:4.2.1, nist-800-53:SC-8, dora:Art.9.3.a, nis2:Art.21.2.h]
#   evidence_from: [Gateway]
#   remedy: "add a listener with protocol HTTPS and a certificate"
package countersign.rules.network.gateway_tls

import rego.v1

_is_gateway if {
	input.object.kind == "Gateway"
	startswith(input.object.apiVersion, "gateway.networking.k8s.io/")
}

deny contains {"msg": sprintf("listener %v has no TLS", [object.get(listener, "name", i)]), "path": sprintf("/spec/listeners/%d/protocol", [i])} if {
	_is_gateway
	some i, listener in input.object.spec.listeners
	listener.protocol in {"HTTP", "TCP"}
	not _only_redirects(listener)
}

# A listener on port 80 usually redirects to the encrypted one beside it.
_only_redirects(listener) if {
	listener.protocol == "HTTP"
	listener.port == 80
	some other in input.object.spec.listeners
	other.protocol == "HTTPS"
}

deny contains {"msg": sprintf("server %v has no TLS", [object.get(server.port, "name", i)]), "path": sprintf("/spec/servers/%d/port/protocol", [i])} if {
	input.object.kind == "Gateway"
	startswith(input.object.apiVersion, "networking.istio.io/")
	some i, server in input.object.spec.servers
	is_string(server.port.protocol)
	not upper(server.port.protocol) in {"HTTPS", "TLS"}
	not server.tls.httpsRedirect == true
	object.get(server, ["tls", "mode"], null) == null
}
