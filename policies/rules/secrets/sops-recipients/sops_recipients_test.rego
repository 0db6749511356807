package countersign.rules.secrets.sops_recipients_test

import data.countersign.rules.secrets.sops_recipients as rule
import rego.v1

_denied(metadata) := found if {
	found := rule.deny with input.object as {"apiVersion": "v1", "kind": "Secret", "sops": metadata} with input.parameters as {"recipients": ["age1a", "https://v.example/v1/sops/keys/a", "https://a.example/keys/a"]}
}

test_allowed if {
	_denied({"age": [{"recipient": "age1a"}], "kms": [], "pgp": null}) == set()
}

test_vaults if {
	_denied({"hc_vault": [{"vault_address": "https://v.example", "engine_path": "sops", "key_name": "a"}], "azure_kv": [{"vault_url": "https://a.example", "name": "a"}]}) == set()
}

test_key_group if {
	_denied({"key_groups": [{"pgp": [{"fp": "AB"}]}]}) == {{"msg": "the recipient \"AB\" is not allowed", "path": "/sops/key_groups/0/pgp/0"}}
}

test_unknown_type if {
	_denied({"other": [{"recipient": "age1a"}]}) == {{"msg": "the recipient \"\" is not allowed", "path": "/sops/other/0"}}
}
