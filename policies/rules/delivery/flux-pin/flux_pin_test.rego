package countersign.rules.delivery.flux_pin_test

import data.countersign.rules.delivery.flux_pin as rule
import rego.v1

_denied(ref) := found if {
	found := rule.deny with input.object as {"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "GitRepository", "spec": {"ref": ref}}
}

test_release if {
	_denied({"tag": "v1.2.3"}) == set()
}

test_commit_beside_branch if {
	_denied({"branch": "main", "commit": "3f1c9a7be2d04c58a6b1e9f07d3c5a8b2e4f6d19"}) == set()
}

test_range_overrides_tag if {
	_denied({"tag": "v1.2.3", "semver": "1.x"}) == {{"msg": "the source follows a branch, a range or a moving tag", "path": "/spec/ref"}}
}

test_no_ref if {
	_denied(null) == {{"msg": "the source follows a branch, a range or a moving tag", "path": "/spec/ref"}}
}
