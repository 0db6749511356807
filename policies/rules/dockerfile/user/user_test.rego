package countersign.rules.dockerfile.user_test

import data.countersign.rules.dockerfile.user as rule
import rego.v1

_denied(lines) := found if {
	all := [{"command": line[1], "text": line[2], "stage": line[0]} | some line in lines]
	found := rule.deny with input.file.content.instructions as all
}

test_root_at_the_end if {
	_denied([[0, "FROM", "a"], [0, "USER", "app"], [0, "USER", "0:0"]]) == {{"msg": "the image starts as root", "path": "/instructions/2"}}
}

test_inherited if {
	_denied([[0, "FROM", "a AS b"], [0, "USER", "app"], [1, "FROM", "b"]]) == set()
}

test_user_of_another_stage if {
	_denied([[0, "FROM", "a"], [0, "USER", "app"], [1, "FROM", "c"]]) == {{"msg": "the last stage sets no user", "path": "/instructions/2"}}
}
