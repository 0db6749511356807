package countersign.rules.network.mesh_mtls_test

import data.countersign.rules.network.mesh_mtls as rule
import rego.v1

_peer(spec) := {"kind": "PeerAuthentication", "spec": spec}

test_strict if {
	rule.deny == set() with input.object as _peer({"mtls": {"mode": "STRICT"}})
	rule.deny == set() with input.object as {"kind": "DestinationRule", "spec": {"trafficPolicy": {"tls": {"mode": "ISTIO_MUTUAL"}}}}
}

test_weaker if {
	rule.deny == {{"msg": "mutual TLS is optional", "path": "/spec/mtls/mode"}} with input.object as _peer({"mtls": {"mode": "PERMISSIVE"}})
	rule.deny == {{"msg": "mutual TLS is switched off for port 8080", "path": "/spec/portLevelMtls/8080/mode"}} with input.object as _peer({"portLevelMtls": {"8080": {"mode": "DISABLE"}}})
	rule.deny == {{"msg": "requests to this host are not encrypted", "path": "/spec/trafficPolicy/tls/mode"}} with input.object as {"kind": "DestinationRule", "spec": {"trafficPolicy": {"tls": {"mode": "DISABLE"}}}}
}

test_a_port_of_a_subset if {
	spec := {"subsets": [{"trafficPolicy": {"portLevelSettings": [{"tls": {"mode": "ISTIO_MUTUAL"}}, {"tls": {"mode": "DISABLE"}}]}}]}
	rule.deny == {{"msg": "requests to this port are not encrypted", "path": "/spec/subsets/0/trafficPolicy/portLevelSettings/1/tls/mode"}} with input.object as {"kind": "DestinationRule", "spec": spec}
}
