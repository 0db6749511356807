package countersign.rules.delivery.agent_access_test

import data.countersign.lib.samples
import data.countersign.rules.delivery.agent_access as rule
import rego.v1

_denied(grant) := found if {
	found := rule.deny with input.file.content as {"ci_access": {"groups": [grant]}} with input.parameters as {}
}

test_protected if {
	_denied({"environments": ["production"], "protected_branches_only": true}) == set()
}

test_reviews if {
	_denied({"environments": ["review/*"]}) == set()
}

test_every_environment if {
	_denied({"protected_branches_only": true}) == {{"msg": "jobs of every environment can use the agent", "path": "/ci_access/groups/0"}}
}

test_stated_value_has_no_fix if {
	_denied({"environments": ["production"], "protected_branches_only": false}) == {{"msg": "jobs of unprotected branches can use the agent", "path": "/ci_access/groups/0"}}
}

test_fix if {
	samples.fixes(_denied({"environments": ["production"]})) == {{"op": "add", "path": "/ci_access/groups/0/protected_branches_only", "value": true}}
}
