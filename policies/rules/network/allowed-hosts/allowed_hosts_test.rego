package countersign.rules.network.allowed_hosts_test

import data.countersign.rules.network.allowed_hosts as rule
import rego.v1

_ingress(host) := {"kind": "Ingress", "spec": {"rules": [{"host": host}]}}

_allowed := {"hosts": ["shop.example", "*.shop.example"]}

test_allowed if {
	every host in ["shop.example", "www.shop.example", "*.shop.example"] {
		rule.deny == set() with input.object as _ingress(host) with input.parameters as _allowed
	}
}

test_others if {
	every host in ["bank.example", "evilshop.example", "shop.example.evil.example"] {
		rule.deny == {{"msg": sprintf("%s is not an allowed host", [host]), "path": "/spec/rules/0/host"}} with input.object as _ingress(host) with input.parameters as _allowed
	}
}

test_without_a_host if {
	rule.deny == {{"msg": "the rule names no host, so it receives requests for every host", "path": "/spec/rules/0"}} with input.object as _ingress(null) with input.parameters as _allowed
	rule.deny == {{"msg": "the default backend receives requests for every host", "path": "/spec/defaultBackend"}} with input.object as {"kind": "Ingress", "spec": {"defaultBackend": {}}} with input.parameters as _allowed
}
