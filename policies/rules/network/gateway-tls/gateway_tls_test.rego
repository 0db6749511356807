package countersign.rules.network.gateway_tls_test

import data.countersign.rules.network.gateway_tls as rule
import rego.v1

_gateway(listeners) := {"apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway", "spec": {"listeners": listeners}}

test_encrypted if {
	rule.deny == set() with input.object as _gateway([{"name": "a", "protocol": "HTTPS", "port": 443}, {"name": "b", "protocol": "HTTP", "port": 80}])
	rule.deny == set() with input.object as {"apiVersion": "networking.istio.io/v1", "kind": "Gateway", "spec": {"listeners": [{"protocol": "HTTP"}]}}
}

test_plain if {
	rule.deny == {{"msg": "listener b has no TLS", "path": "/spec/listeners/0/protocol"}} with input.object as _gateway([{"name": "b", "protocol": "HTTP", "port": 80}])
}

test_istio if {
	servers := [{"port": {"name": "web", "protocol": "HTTP"}}, {"port": {"protocol": "HTTP"}, "tls": {"httpsRedirect": true}}, {"port": {"protocol": "HTTPS"}}]
	rule.deny == {{"msg": "server web has no TLS", "path": "/spec/servers/0/port/protocol"}} with input.object as {"apiVersion": "networking.istio.io/v1", "kind": "Gateway", "spec": {"servers": servers}}
}
