package countersign.lib.pods_test

import data.countersign.lib.pods
import rego.v1

_pod(spec) := {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": spec}

test_spec_of_every_kind if {
	spec := {"containers": []}
	pods.spec_path == "/spec" with input.object as _pod(spec)
	pods.spec_path == "/template/spec" with input.object as {"kind": "PodTemplate", "template": {"spec": spec}}
	every kind in ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "Job"] {
		pods.spec == spec with input.object as {"kind": kind, "spec": {"template": {"spec": spec}}}
	}
	pods.spec == spec with input.object as {"kind": "CronJob", "spec": {"jobTemplate": {"spec": {"template": {"spec": spec}}}}}
}

test_other_kinds_have_no_pod if {
	not pods.spec_path with input.object as {"kind": "Service", "spec": {}}
	count(pods.containers) == 0 with input.object as {"kind": "Service", "spec": {"containers": [{}]}}
	count(pods.malformed) == 0 with input.object as {"kind": "Service", "spec": {}}
}

test_containers_of_every_list if {
	object := _pod({"containers": [{"name": "a"}], "initContainers": [{"name": "b"}], "ephemeralContainers": ["c"]})
	pods.containers == {
		{"name": "a", "path": "/spec/containers/0", "container": {"name": "a"}},
		{"name": "b", "path": "/spec/initContainers/0", "container": {"name": "b"}},
		{"name": "", "path": "/spec/ephemeralContainers/0", "container": {}},
	} with input.object as object
}

test_malformed if {
	pods.malformed == {{"msg": "containers is not a list of containers", "path": "/spec/containers"}} with input.object as _pod({"containers": "x"})
	pods.malformed == {{"msg": "the pod has no containers", "path": "/spec"}} with input.object as _pod({})
	pods.malformed == {{"msg": "the pod has no containers", "path": "/spec"}} with input.object as _pod("x")
	pods.malformed == set() with input.object as _pod({"containers": [{"name": "a"}]})
}

test_security if {
	pods.security({"container": {"securityContext": "x"}}) == {}
	pods.security({"container": {"securityContext": {"privileged": true}}}) == {"privileged": true}
	pods.security_path({"path": "/a", "container": {"securityContext": {}}}) == "/a/securityContext"
	pods.security_path({"path": "/a", "container": {}}) == "/a"
	pods.pod_security == {} with input.object as _pod({"securityContext": []})
}

test_malformed_parts if {
	pods.malformed == {{"msg": "the pod has no containers", "path": "/spec"}} with input.object as _pod({"containers": null})
	pods.malformed == {{"msg": "containers/0 is not a container", "path": "/spec/containers/0"}} with input.object as _pod({"containers": ["x"]})
	pods.malformed == {{"msg": "initContainers is not a list of containers", "path": "/spec/initContainers"}} with input.object as _pod({"containers": [{"name": "a"}], "initContainers": {"a": {}}})
	pods.containers == set() with input.object as _pod({"containers": {"a": {}}})
	pods.malformed == {{"msg": "container \"a\" has a securityContext that is not an object", "path": "/spec/containers/0/securityContext"}} with input.object as _pod({"containers": [{"name": "a", "securityContext": "x"}]})
	pods.malformed == {{"msg": "the pod has a securityContext that is not an object", "path": "/spec/securityContext"}} with input.object as _pod({"containers": [{"name": "a"}], "securityContext": []})
	pods.malformed == set() with input.object as _pod({"containers": [{"name": "a", "securityContext": null}], "securityContext": null})
}

test_inherited if {
	entry := {"path": "/a", "container": {"securityContext": {"runAsUser": 7, "runAsGroup": null}}}
	pod := _pod({"securityContext": {"runAsUser": 1, "runAsGroup": 2}})
	pods.inherited(entry, "runAsUser") == 7 with input.object as pod
	pods.inherited(entry, "runAsGroup") == 2 with input.object as pod
	pods.inherited(entry, "runAsNonRoot") == null with input.object as pod
}

test_unknown_kinds_with_a_pod_template if {
	template := {"template": {"spec": {"containers": [{"name": "a"}]}}}
	pods.spec_path == "/spec/template/spec" with input.object as {"kind": "Rollout", "spec": template}
	pods.spec_path == "/spec/template/spec" with input.object as {"kind": "Service", "spec": template}
	pods.spec_path == "/data/spec/template/spec" with input.object as {"kind": "ControllerRevision", "data": {"spec": template}}
	not pods.spec_path with input.object as {"kind": "ControllerRevision", "data": {}}
	not pods.spec_path with input.object as {"kind": "Rollout", "spec": {"workloadRef": {}}}
	not pods.spec_path with input.object as {"kind": "Rollout", "spec": {"template": {"spec": {"rules": []}}}}
}

test_no_containers_is_malformed if {
	every containers in [[], null] {
		pods.malformed == {{"msg": "the pod has no containers", "path": "/spec"}} with input.object as _pod({"containers": containers})
	}
}

# An object of a custom kind, with its places in `input.embedded`.
_workflow := {"apiVersion": "argoproj.io/v1alpha1", "kind": "Workflow", "spec": {
	"securityContext": {"runAsUser": 7},
	"templates": [{"securityContext": {"runAsNonRoot": true}, "container": {"name": "a"}}],
}}

_embedded := {
	"pods": [],
	"settings": [{"at": ["spec"], "path": "/spec"}, {"at": ["spec", "templates", 0], "path": "/spec/templates/0"}],
	"containers": [{"at": ["spec", "templates", 0, "container"], "path": "/spec/templates/0/container", "settings": ["/spec/templates/0", "/spec"]}],
}

test_containers_outside_of_a_pod_spec_inherit_from_what_is_around_them if {
	[entry] := [found | some found in pods.containers] with input.object as _workflow with input.embedded as _embedded
	entry.path == "/spec/templates/0/container"
	entry.container == {"name": "a"}
	pods.inherited(entry, "runAsNonRoot") == true
	pods.inherited(entry, "runAsUser") == 7
	pods.inherited(entry, "runAsGroup") == null
	pods.specs == {} with input.object as _workflow with input.embedded as _embedded
}

test_a_patch_of_the_pod_is_malformed if {
	object := {"apiVersion": "argoproj.io/v1alpha1", "kind": "Workflow", "spec": {"podSpecPatch": "{}"}}
	embedded := {"pods": [], "containers": [], "settings": [{"at": ["spec"], "path": "/spec"}]}
	pods.malformed == {{"msg": "podSpecPatch may change anything in the pod", "path": "/spec/podSpecPatch"}} with input.object as object with input.embedded as embedded
}

test_what_tekton_merges_into_a_step if {
	task := {"apiVersion": "tekton.dev/v1", "kind": "Task", "spec": {
		"stepTemplate": {"securityContext": {"privileged": false}, "computeResources": {"limits": {"memory": "1Gi"}}},
		"steps": [{"name": "a", "securityContext": {"runAsUser": 1}}],
	}}
	embedded := {"pods": [], "settings": [], "containers": [{"at": ["spec", "steps", 0], "path": "/spec/steps/0", "settings": [], "defaults": ["spec", "stepTemplate"]}]}
	[entry] := [found | some found in pods.containers] with input.object as task with input.embedded as embedded
	entry.container.securityContext == {"privileged": false, "runAsUser": 1}
	entry.container.resources == {"limits": {"memory": "1Gi"}}
}

test_pods_in_unusual_places if {
	pod := {"securityContext": {"runAsNonRoot": true}, "containers": [{"name": "a"}]}
	job := {"apiVersion": "batch.volcano.sh/v1alpha1", "kind": "Job", "spec": {"tasks": [{"template": {"spec": pod}}]}}
	at := ["spec", "tasks", 0, "template", "spec"]
	embedded := {"pods": [{"at": at, "path": "/spec/tasks/0/template/spec"}], "containers": [], "settings": []}
	not pods.spec_path with input.object as job
	pods.specs == {"/spec/tasks/0/template/spec": pod} with input.object as job with input.embedded as embedded
	pods.malformed == set() with input.object as job with input.embedded as embedded
	[entry] := [found | some found in pods.containers] with input.object as job with input.embedded as embedded
	entry.path == "/spec/tasks/0/template/spec/containers/0"
	pods.inherited(entry, "runAsNonRoot") == true
}

test_an_ordinary_object_has_no_pod if {
	every template in ["text", {"spec": "text"}, {"spec": {"rules": []}}] {
		not pods.spec_path with input.object as {"apiVersion": "shop.example/v1", "kind": "Thing", "spec": {"template": template}}
	}
}

_revision(spec) := {"apiVersion": "apps/v1", "kind": "ControllerRevision", "data": {"spec": {"template": {"spec": spec}}}}

test_a_revision_of_a_virtual_machine_has_no_pod if {
	not pods.spec_path with input.object as _revision({"domain": {"cpu": {}}})
	pods.spec_path with input.object as _revision({"domain": {}, "initContainers": []})
	pods.spec_path with input.object as _revision({})
}

test_only_its_own_pod_exempts_a_container if {
	fleet := {"apiVersion": "example.org/v1", "kind": "Fleet", "spec": {
		"template": {"spec": {"os": {"name": "windows"}, "containers": [{"name": "a"}]}},
		"linux": {"containers": [{"name": "b"}]},
		"windows": {"os": {"name": "windows"}, "initContainers": [{"name": "c"}]},
	}}
	embedded := {"pods": [{"at": ["spec", name], "path": concat("/", ["/spec", name])} | some name in ["linux", "windows"]]}
	_on_windows == {"a", "c"} with input.object as fleet with input.embedded as embedded
}

_on_windows := {entry.name | some entry in pods.containers; pods.runs_on_windows(entry)}
