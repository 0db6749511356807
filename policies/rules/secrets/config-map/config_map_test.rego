package countersign.rules.secrets.config_map_test

import data.countersign.rules.secrets.config_map as rule
import rego.v1

_map(value) := {"apiVersion": "v1", "kind": "ConfigMap", "data": {"a/b": value}}

test_ordinary if {
	every value in ["user: shop", "https://shop.example/?token=", "-----BEGIN CERTIFICATE-----"] {
		rule.deny == set() with input.object as _map(value)
	}
}

test_credentials if {
	key := concat("", ["-----BEGIN RSA PRIVATE", " KEY-----\nMIIE"])
	rule.deny == {{"msg": "the value of \"a/b\" contains a private key", "path": "/data/a~1b"}} with input.object as _map(key)
}
