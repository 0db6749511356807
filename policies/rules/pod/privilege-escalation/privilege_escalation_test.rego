package countersign.rules.pod.privilege_escalation_test

import data.countersign.lib.samples
import data.countersign.rules.pod.privilege_escalation as rule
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

test_missing_true_or_a_string if {
	every value in [true, "false", null] {
		_plain(rule.deny) == {{"msg": "container \"web\" allows privilege escalation", "path": "/spec/containers/0/securityContext"}} with input.object as _with({"securityContext": {"allowPrivilegeEscalation": value}})
	}
	_plain(rule.deny) == {{"msg": "container \"web\" allows privilege escalation", "path": "/spec/containers/0"}} with input.object as _pod({"containers": [{"name": "web"}]})
}

test_containers_that_are_no_list if {
	_plain(rule.deny) == {{"msg": "containers is not a list of containers", "path": "/spec/containers"}} with input.object as _pod({"containers": "x"})
}

test_fix if {
	_fixes(rule.deny) == {{"op": "add", "path": "/spec/containers/0/securityContext/allowPrivilegeEscalation", "value": false}} with input.object as _pod({"containers": [{"name": "web"}]})
}

test_no_fix_for_what_is_written_or_needed if {
	every security in [{"allowPrivilegeEscalation": true}, {"privileged": true}, {"capabilities": {"add": ["SYS_ADMIN"]}}] {
		_fixes(rule.deny) == set() with input.object as _pod({"containers": [{"name": "web", "securityContext": security}]})
		count(rule.deny) == 1 with input.object as _pod({"containers": [{"name": "web", "securityContext": security}]})
	}
}

test_windows_has_no_such_setting if {
	pod := samples.pod({"os": {"name": "windows"}, "containers": [{"name": "web"}]})
	rule.deny == set() with input.object as pod
	count(rule.deny) == 1 with input.object as pod with input.context.environment.kubernetes as "1.24"
}
