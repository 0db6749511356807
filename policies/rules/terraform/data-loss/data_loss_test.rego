package countersign.rules.terraform.data_loss_test

import data.countersign.rules.terraform.data_loss as rule
import rego.v1

_denied(type, actions, after) := found if {
	found := rule.deny with input.file.content as {"format_version": "1.2", "resource_changes": [{"address": "a.b", "type": type, "change": {"actions": actions, "after": after}}]} with input.parameters as {"types": ["own_store"]}
}

test_update if {
	_denied("aws_db_instance", ["update"], {}) == set()
}

test_replacement if {
	_denied("aws_db_instance", ["create", "delete"], {}) == {{"msg": "the plan destroys a.b with its data", "path": "/resource_changes/0"}}
}

test_own_type if {
	_denied("own_store", ["delete"], null) == {{"msg": "the plan destroys a.b with its data", "path": "/resource_changes/0"}}
}

test_no_actions if {
	_denied("aws_db_instance", null, {}) == {{"msg": "the file must be a plan from `terraform show -json`, in format 0 or 1", "path": ""}}
}
