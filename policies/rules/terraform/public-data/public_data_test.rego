package countersign.rules.terraform.public_data_test

import data.countersign.rules.terraform.public_data as rule
import rego.v1

_denied(type, actions, after) := found if {
	found := rule.deny with input.file.content as {"format_version": "1.2", "resource_changes": [{"address": "a.b", "type": type, "change": {"actions": actions, "after": after}}]} with input.parameters as {}
}

test_private if {
	_denied("aws_s3_bucket_acl", ["create"], {"acl": "private"}) == set()
}

test_policy if {
	_denied("aws_s3_bucket_policy", ["create"], {"policy": `{"Statement": {"Effect": "Allow", "Principal": {"AWS": ["*"]}}}`}) == {{"msg": "a.b is open to everybody", "path": "/resource_changes/0"}}
}

test_all_users if {
	_denied("google_storage_bucket_iam_member", ["create"], {"member": "allUsers"}) == {{"msg": "a.b is open to everybody", "path": "/resource_changes/0"}}
}
