package countersign.rules.pod.resource_limits_test

import data.countersign.lib.samples
import data.countersign.rules.pod.resource_limits as rule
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
	rule.deny == set() with input.object as _with({"resources": {"requests": {"cpu": 1}}})
}

test_nothing_set if {
	_plain(rule.deny) == {
		{"msg": "container \"web\" has no requests.cpu", "path": "/spec/containers/0"},
		{"msg": "container \"web\" has no requests.memory", "path": "/spec/containers/0"},
		{"msg": "container \"web\" has no limits.memory", "path": "/spec/containers/0"},
	} with input.object as _pod({"containers": [{"name": "web"}]})
}

test_empty_or_malformed if {
	every value in ["", null, [], {}, true, "x", "-1Gi", -1] {
		_plain(rule.deny) == {{"msg": "container \"web\" has no limits.memory", "path": "/spec/containers/0/resources"}} with input.object as _with({"resources": {"limits": {"memory": value}}})
	}
}

test_ephemeral_containers_take_no_resources if {
	rule.deny == set() with input.object as _pod({"containers": [_good], "ephemeralContainers": [{"name": "debug"}]})
}

test_containers_that_are_no_list if {
	_plain(rule.deny) == {{"msg": "containers is not a list of containers", "path": "/spec/containers"}} with input.object as _pod({"containers": "x"})
}

test_zero_is_no_limit if {
	every value in [0, 0.0, "0", "0Mi", "00.0", "0e3", "+0"] {
		_plain(rule.deny) == {{"msg": "container \"web\" has no limits.memory", "path": "/spec/containers/0/resources"}} with input.object as _with({"resources": {"limits": {"memory": value}}})
	}
	every value in [1, 0.5, "1", "0.5Gi", "1e3", "+1", "100M", "1.", ".5G"] {
		rule.deny == set() with input.object as _with({"resources": {"limits": {"memory": value}}})
	}
}

_fix_of(resources) := values if {
	operations := _fixes(rule.deny) with input.object as _pod({"containers": [{"name": "web", "resources": resources}]})
	values := {operation.path: operation.value | some operation in operations}
}

test_fix_by_default if {
	_fix_of({}) == {
		"/spec/containers/0/resources/requests/cpu": "100m",
		"/spec/containers/0/resources/requests/memory": "128Mi",
		"/spec/containers/0/resources/limits/memory": "512Mi",
	}
}

test_fix_fits_what_is_written if {
	_fix_of({"limits": {"cpu": 2, "memory": "64Mi"}}) == {
		"/spec/containers/0/resources/requests/cpu": 2,
		"/spec/containers/0/resources/requests/memory": "64Mi",
	}
	_fix_of({"requests": {"cpu": "1", "memory": "1Gi"}}) == {"/spec/containers/0/resources/limits/memory": "1Gi"}
	_fix_of({"requests": {"cpu": "1", "memory": "512Mi"}}) == {"/spec/containers/0/resources/limits/memory": "512Mi"}
	_fix_of({"requests": {"cpu": "1", "memory": 1000}}) == {"/spec/containers/0/resources/limits/memory": 1000}
	_fix_of({"requests": {"cpu": "1", "memory": "1"}, "limits": {"memory": "0"}}) == {}
}

_sharing(resources) := samples.pod({"resources": resources, "containers": [{"name": "web"}]})

test_resources_of_the_pod if {
	pod := _sharing({"requests": {"cpu": 1, "memory": "1Gi"}, "limits": {"memory": "1Gi"}})
	rule.deny == set() with input.object as pod
	count(rule.deny) == 3 with input.object as pod with input.context.environment.kubernetes as "1.33"
}

test_no_fix_for_a_resource_that_the_pod_shares if {
	rule.deny == {{"msg": "container \"web\" has no limits.memory", "path": "/spec/containers/0"}} with input.object as _sharing({"requests": {"cpu": 1, "memory": "1Gi"}, "limits": {"memory": "0"}})
}
