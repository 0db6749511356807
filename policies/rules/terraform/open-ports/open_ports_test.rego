package countersign.rules.terraform.open_ports_test

import data.countersign.rules.terraform.open_ports as rule
import rego.v1

_denied(type, actions, after) := found if {
	found := rule.deny with input.file.content as {"format_version": "1.2", "resource_changes": [{"address": "a.b", "type": type, "change": {"actions": actions, "after": after}}]} with input.parameters as {}
}

test_all_protocols if {
	_denied("aws_security_group", ["create"], {"ingress": [{"protocol": "-1", "from_port": 0, "to_port": 0, "cidr_blocks": ["0.0.0.0/0"]}]}) == {{"msg": "a.b opens port 22 to the internet", "path": "/resource_changes/0"}}
}

test_range if {
	_denied("google_compute_firewall", ["create"], {"source_ranges": ["::/0"], "allow": [{"protocol": "tcp", "ports": ["443", "5000-6000"]}]}) == {{"msg": "a.b opens port 5432 to the internet", "path": "/resource_changes/0"}}
}

test_deletion if {
	_denied("aws_security_group", ["delete"], null) == set()
}
