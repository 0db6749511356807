package countersign.rules.pod.privileged_test

import data.countersign.lib.samples
import data.countersign.rules.pod.privileged as rule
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

test_good if {
	rule.deny == set() with input.object as _with({})
	rule.deny == set() with input.object as _pod({"containers": [{"name": "web"}]})
}

test_privileged_or_not_a_boolean if {
	every value in [true, "true", "false", 1] {
		rule.deny == {{"msg": "container \"web\" runs privileged", "path": "/spec/containers/0/securityContext/privileged"}} with input.object as _with({"securityContext": {"privileged": value}})
	}
}

test_init_container if {
	object := _pod({"containers": [_good], "initContainers": [{"name": "init", "securityContext": {"privileged": true}}]})
	rule.deny == {{"msg": "container \"init\" runs privileged", "path": "/spec/initContainers/0/securityContext/privileged"}} with input.object as object
}

test_malformed_context if {
	rule.deny == {{"msg": "container \"web\" has a securityContext that is not an object", "path": "/spec/containers/0/securityContext"}} with input.object as _pod({"containers": [{"name": "web", "securityContext": "x"}]})
}

test_containers_that_are_no_list if {
	rule.deny == {{"msg": "containers is not a list of containers", "path": "/spec/containers"}} with input.object as _pod({"containers": "x"})
}

_windows(value) := {"windowsOptions": {"hostProcess": value}}

test_host_process if {
	container := {"name": "a", "securityContext": _windows(true)}
	rule.deny == {{"msg": "container \"a\" is a host process", "path": "/spec/containers/0/securityContext/windowsOptions/hostProcess"}} with input.object as {"kind": "Pod", "spec": {"containers": [container]}}
	rule.deny == {{"msg": "the pod runs host processes", "path": "/spec/securityContext/windowsOptions/hostProcess"}} with input.object as {"kind": "Pod", "spec": {"containers": [{"name": "a"}], "securityContext": _windows(true)}}
	every value in [false, null] {
		rule.deny == set() with input.object as {"kind": "Pod", "spec": {"containers": [{"name": "a", "securityContext": _windows(value)}]}}
	}
}

test_proc_mount if {
	unmasked := {"name": "a", "securityContext": {"procMount": "Unmasked"}}
	rule.deny == {{"msg": "container \"a\" sees all of /proc", "path": "/spec/containers/0/securityContext/procMount"}} with input.object as {"kind": "Pod", "spec": {"containers": [unmasked]}}
	rule.deny == set() with input.object as {"kind": "Pod", "spec": {"containers": [{"name": "a", "securityContext": {"procMount": "Default"}}]}}
}

# Settings beside containers outside a pod spec, as in an Argo Workflow.
_workflow(spec) := {"apiVersion": "argoproj.io/v1alpha1", "kind": "Workflow", "spec": spec}

_embedded := {"pods": [], "containers": [], "settings": [{"at": ["spec"], "path": "/spec"}]}

test_settings_of_a_custom_kind if {
	object := _workflow({"securityContext": {"windowsOptions": {"hostProcess": true}}})
	rule.deny == {{"msg": "the pod runs host processes", "path": "/spec/securityContext/windowsOptions/hostProcess"}} with input.object as object with input.embedded as _embedded
}

test_a_user_namespace_counts_only_with_a_stated_version if {
	pod := samples.pod({"hostUsers": false, "containers": [{"name": "web", "securityContext": {"procMount": "Unmasked"}}]})
	rule.deny == set() with input.object as pod with input.context.environment.kubernetes as "1.35"
	count(rule.deny) == 1 with input.object as pod with input.context.environment.kubernetes as "1.34"
	count(rule.deny) == 1 with input.object as pod
}
