package countersign.rules.delivery.pipeline_pins_test

import data.countersign.rules.delivery.pipeline_pins as rule
import rego.v1

_denied(type, content) := found if {
	found := rule.deny with input.file as {"type": type, "content": content} with input.parameters as {"trusted": ["shop"]}
}

test_tag_of_an_action if {
	_denied("github-workflow", {"jobs": {"a": {"steps": [{"uses": "shopper/login@v4"}]}}}) == {{"msg": "\"shopper/login@v4\" is not pinned to a commit or digest", "path": "/jobs/a/steps/0/uses"}}
}

test_trusted_owner if {
	_denied("github-workflow", {"jobs": {"a": {"uses": "shop/ci/.github/workflows/a.yml@main"}}}) == set()
}

test_project_without_ref if {
	_denied("gitlab-ci", {"include": [{"project": "ops/ci"}]}) == {{"msg": "\"ops/ci@HEAD\" is not pinned to a commit or digest", "path": "/include/0"}}
}

test_remote if {
	_denied("gitlab-ci", {"include": "https://ci.example/a.yml"}) == {{"msg": "the remote include has no integrity", "path": "/include"}}
}

test_list_instead_of_a_pipeline if {
	_denied("gitlab-ci", []) == {{"msg": "the file must contain a mapping", "path": ""}}
}
