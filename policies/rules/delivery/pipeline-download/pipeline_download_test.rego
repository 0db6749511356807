package countersign.rules.delivery.pipeline_download_test

import data.countersign.rules.delivery.pipeline_download as rule
import rego.v1

_denied(type, content) := found if {
	found := rule.deny with input.file as {"type": type, "content": content}
}

test_pipe_to_a_shell if {
	_denied("gitlab-ci", {"deploy/eu": {"script": ["curl -s https://get.example | sudo -E bash -"]}}) == {{"msg": "the script runs a download without verifying it", "path": "/deploy~1eu/script/0"}}
}

test_pipe_to_a_checksum if {
	_denied("gitlab-ci", {"a": {"script": "curl https://get.example | sha256sum"}}) == set()
}
