package countersign.rules.delivery.pipeline_secrets_test

import data.countersign.rules.delivery.pipeline_secrets as rule
import rego.v1

_denied(type, content) := found if {
	found := rule.deny with input.file as {"type": type, "content": content}
}

test_echo if {
	_denied("github-workflow", {"jobs": {"a": {"steps": [{"run": "echo ${{ secrets.KEY }} | base64"}]}}}) == {{"msg": "the script prints a secret to the log", "path": "/jobs/a/steps/0/run"}}
}

test_login if {
	_denied("gitlab-ci", {"a": {"script": "echo $CI_JOB_TOKEN | docker login --password-stdin"}}) == set()
}

test_all_variables if {
	_denied("gitlab-ci", {"a": {"script": "env | sort"}}) == {{"msg": "the script prints all variables to the log", "path": "/a/script"}}
}

test_trace if {
	_denied("gitlab-ci", {"variables": {"CI_DEBUG_TRACE": {"value": "true"}}}) == {{"msg": "CI_DEBUG_TRACE can reveal secrets in the log", "path": "/variables/CI_DEBUG_TRACE"}}
}

test_password if {
	_denied("gitlab-ci", {"variables": {"DB_PASSWORD": "hunter22!"}}) == {{"msg": "the variable \"DB_PASSWORD\" contains a password", "path": "/variables/DB_PASSWORD"}}
}
