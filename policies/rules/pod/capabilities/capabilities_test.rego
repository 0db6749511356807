package countersign.rules.pod.capabilities_test

import data.countersign.lib.samples
import data.countersign.rules.pod.capabilities as rule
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
	rule.deny == set() with input.object as _with({"securityContext": {"capabilities": {"add": ["NET_BIND_SERVICE"]}}})
}

test_nothing_dropped if {
	_plain(rule.deny) == {{"msg": "container \"web\" does not drop ALL capabilities", "path": "/spec/containers/0"}} with input.object as _pod({"containers": [{"name": "web"}]})
	_plain(rule.deny) == {{"msg": "container \"web\" does not drop ALL capabilities", "path": "/spec/containers/0/securityContext"}} with input.object as _with({"securityContext": {"capabilities": {"drop": ["NET_RAW"]}}})
}

test_added if {
	_plain(rule.deny) == {{"msg": "container \"web\" adds capability SYS_ADMIN", "path": "/spec/containers/0/securityContext/capabilities/add"}} with input.object as _with({"securityContext": {"capabilities": {"add": ["SYS_ADMIN"]}}})
}

test_malformed if {
	{"msg": "container \"web\" has capabilities that are not lists", "path": "/spec/containers/0/securityContext/capabilities"} in rule.deny with input.object as _with({"securityContext": {"capabilities": {"add": "SYS_ADMIN"}}})
}

test_null_is_not_set if {
	rule.deny == set() with input.object as _with({"securityContext": {"capabilities": {"add": null}}})
	_plain(rule.deny) == {{"msg": "container \"web\" does not drop ALL capabilities", "path": "/spec/containers/0/securityContext"}} with input.object as _with({"securityContext": {"capabilities": null}})
}

test_containers_that_are_no_list if {
	_plain(rule.deny) == {{"msg": "containers is not a list of containers", "path": "/spec/containers"}} with input.object as _pod({"containers": "x"})
}

test_fix if {
	_fixes(rule.deny) == {{"op": "add", "path": "/spec/containers/0/securityContext/capabilities/drop/-", "value": "ALL"}} with input.object as _pod({"containers": [{"name": "web"}]})
	_fixes(rule.deny) == set() with input.object as _with({"securityContext": {"capabilities": {"add": ["SYS_ADMIN"]}}})
	_fixes(rule.deny) == set() with input.object as _pod({"os": {"name": "windows"}, "containers": [{"name": "web"}]})
}

test_windows_has_no_such_setting if {
	pod := samples.pod({"os": {"name": "windows"}, "containers": [{"name": "web"}]})
	rule.deny == set() with input.object as pod
	count(rule.deny) == 1 with input.object as pod with input.context.environment.kubernetes as "1.24"
}
