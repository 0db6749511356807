package countersign.rules.dockerfile.download_test

import data.countersign.rules.dockerfile.download as rule
import rego.v1

_denied(lines) := found if {
	all := [{"command": line[1], "text": line[2], "stage": line[0]} | some line in lines]
	found := rule.deny with input.file.content.instructions as all
}

test_pipe if {
	_denied([[0, "RUN", "wget -qO- https://get.example | sh"]]) == {{"msg": "RUN runs a download without verifying it", "path": "/instructions/0"}}
}

test_add if {
	_denied([[0, "ADD", "https://get.example/a /a"]]) == {{"msg": "ADD downloads a file without a checksum", "path": "/instructions/0"}}
}

test_local_archive if {
	_denied([[0, "ADD", "a.tgz /a"]]) == set()
}
