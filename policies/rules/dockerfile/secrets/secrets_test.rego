package countersign.rules.dockerfile.secrets_test

import data.countersign.rules.dockerfile.secrets as rule
import rego.v1

_denied(lines) := found if {
	all := [{"command": line[1], "text": line[2], "stage": line[0]} | some line in lines]
	found := rule.deny with input.file.content.instructions as all
}

test_password if {
	_denied([[0, "ENV", "A=1 DB_PASSWORD=hunter22!"]]) == {{"msg": "ENV contains a password", "path": "/instructions/0"}}
}

test_old_form if {
	_denied([[0, "ENV", "DB_PASSWORD hunter22!"]]) == {{"msg": "ENV contains a password", "path": "/instructions/0"}}
}

test_no_value if {
	_denied([[0, "ARG", "DB_PASSWORD"]]) == set()
}
