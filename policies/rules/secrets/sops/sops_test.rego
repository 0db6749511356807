package countersign.rules.secrets.sops_test

import data.countersign.rules.secrets.sops as rule
import rego.v1

_whole := {"mac": "ENC[AES256_GCM,data:c2hvcA==,iv:aXY=,tag:dGFn,type:str]", "age": [{"recipient": "age1a", "enc": "key"}]}

_denied(class, metadata) := found if {
	found := rule.deny with input.object as {"apiVersion": "v1", "kind": "Secret", "data": {"a": {"class": class}}, "sops": metadata}
}

test_complete if {
	_denied("encrypted", _whole) == set()
}

test_plain_value if {
	_denied("base64", _whole) == {{"msg": "the value of \"a\" is not encrypted", "path": "/data/a"}}
}

test_no_metadata if {
	_denied("encrypted", null) == {{"msg": "the Secret has encrypted values, but the metadata of SOPS is missing", "path": "/data"}}
}

test_empty_metadata if {
	_denied("encrypted", {}) == {{"msg": "the MAC is missing or malformed", "path": "/sops/mac"}, {"msg": "the Secret has no recipient that can decrypt it", "path": "/sops"}}
}

test_no_data_key if {
	_denied("encrypted", object.union(_whole, {"pgp": [{"fp": "AB"}]})) == {{"msg": "the recipient has no encrypted data key", "path": "/sops/pgp/0"}}
}
