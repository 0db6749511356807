package countersign.rules.pod.run_as_non_root_test

import data.countersign.lib.samples
import data.countersign.rules.pod.run_as_non_root as rule
import rego.v1

_good := {
	"name": "web",
	"resources": {"requests": {"cpu": "100m", "memory": "64Mi"}, "limits": {"memory": "64Mi"}},
	"securityContext": {
		"privileged": false,
		"runAsNonRoot": true,
		"allowPrivilegeEscalation": false,
		"readOnlyRootFilesystem": true,
		"capabilities": {"drop": ["ALL"]},
	},
}

_pod(spec) := {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": spec}

_with(patch) := _pod({"automountServiceAccountToken": false, "containers": [object.union(_good, patch)]})

# The results without their fixes.
_plain(results) := {object.remove(result, ["fix"]) | some result in results}

_fixes(results) := {operation | some result in results; some operation in object.get(result, "fix", [])}

test_good if {
	rule.deny == set() with input.object as _with({})
}

test_inherited_from_the_pod if {
	rule.deny == set() with input.object as _pod({"securityContext": {"runAsNonRoot": true}, "containers": [{"name": "web"}]})
}

test_missing_false_or_a_string if {
	every value in [false, "true", null] {
		_plain(rule.deny) == {{"msg": "container \"web\" may run as root", "path": "/spec/containers/0/securityContext"}} with input.object as _with({"securityContext": {"runAsNonRoot": value}})
	}
	_plain(rule.deny) == {{"msg": "container \"web\" may run as root", "path": "/spec/containers/0"}} with input.object as _pod({"containers": [{"name": "web"}]})
}

test_user_zero if {
	_plain(rule.deny) == {{"msg": "container \"web\" runs as user 0", "path": "/spec/containers/0/securityContext"}} with input.object as _with({"securityContext": {"runAsUser": 0}})
}

test_malformed_pod if {
	_plain(rule.deny) == {{"msg": "the pod has no containers", "path": "/spec"}} with input.object as _pod({})
}

test_user_that_is_no_number if {
	_plain(rule.deny) == {{"msg": "container \"web\" runs as user 0", "path": "/spec/containers/0/securityContext"}} with input.object as _with({"securityContext": {"runAsUser": "0"}})
}

test_null_inherits_user_zero if {
	pod := _pod({"securityContext": {"runAsUser": 0}, "containers": [object.union(_good, {"securityContext": {"runAsUser": null}})]})
	_plain(rule.deny) == {{"msg": "container \"web\" runs as user 0", "path": "/spec/containers/0/securityContext"}} with input.object as pod
	rule.deny == set() with input.object as _pod({"securityContext": {"runAsUser": 0}, "containers": [object.union(_good, {"securityContext": {"runAsUser": 1000}})]})
}

test_malformed_context_does_not_inherit if {
	_plain(rule.deny) == {{"msg": "container \"web\" has a securityContext that is not an object", "path": "/spec/containers/0/securityContext"}} with input.object as _pod({"securityContext": {"runAsNonRoot": true}, "containers": [{"name": "web", "securityContext": "x"}]})
}

test_containers_that_are_no_list if {
	_plain(rule.deny) == {{"msg": "containers is not a list of containers", "path": "/spec/containers"}} with input.object as _pod({"containers": "x"})
}

test_fix if {
	_fixes(rule.deny) == {{"op": "add", "path": "/spec/containers/0/securityContext/runAsNonRoot", "value": true}} with input.object as _pod({"containers": [{"name": "web"}]})
}

test_no_fix_for_what_is_written if {
	_fixes(rule.deny) == set() with input.object as _with({"securityContext": {"runAsNonRoot": false}})
	_fixes(rule.deny) == set() with input.object as _pod({"securityContext": {"runAsUser": 0}, "containers": [{"name": "web"}]})
}

test_a_user_namespace_counts_only_with_a_stated_version if {
	pod := samples.pod({"hostUsers": false, "containers": [{"name": "web", "securityContext": {"runAsUser": 0}}]})
	rule.deny == set() with input.object as pod with input.context.environment.kubernetes as "1.35"
	count(rule.deny) == 2 with input.object as pod with input.context.environment.kubernetes as "1.34"
	count(rule.deny) == 2 with input.object as pod
}
