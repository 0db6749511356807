# METADATA
# scope: package
# title: Pods
# description: The pod spec of every workload kind, and its containers, with their JSON pointers.
package countersign.lib.pods

import data.countersign.lib.kubernetes
import rego.v1

_places := {
	"Pod": "/spec",
	"PodTemplate": "/template/spec",
	"Deployment": "/spec/template/spec",
	"ReplicaSet": "/spec/template/spec",
	"ReplicationController": "/spec/template/spec",
	"StatefulSet": "/spec/template/spec",
	"DaemonSet": "/spec/template/spec",
	"Job": "/spec/template/spec",
	"CronJob": "/spec/jobTemplate/spec/template/spec",
}

# The JSON pointer of the pod spec at its usual place; undefined for objects without one. `specs` has all pod specs.
spec_path := _places[input.object.kind] if not _is_custom

# A ControllerRevision has the pod spec to which a StatefulSet or DaemonSet can be rolled back.
spec_path := "/data/spec/template/spec" if {
	input.object.kind == "ControllerRevision"
	not _is_custom
	input.object.data.spec.template
	not _is_machine
}

# Custom kinds, such as an Argo Rollout or a Knative Service, may have a pod template at the same place as a Deployment.
spec_path := "/spec/template/spec" if {
	_is_other
	"containers" in object.keys(_object(object.get(input.object, ["spec", "template", "spec"], {})))
}

# KubeVirt also stores virtual machines in ControllerRevisions. They have a domain and no containers.
_is_machine if {
	template := _object(object.get(input.object, ["data", "spec", "template", "spec"], {}))
	template.domain
	every list in _lists { not list in object.keys(template) }
}

_is_other if _is_custom

_is_other if {
	not input.object.apiVersion
	not _places[input.object.kind]
	input.object.kind != "ControllerRevision"
}

# Other API groups may have kinds with the same names, such as Volcano's Job, whose pods are at other places.
_is_custom if {
	[group, _] := split(input.object.apiVersion, "/")
	not group in {"apps", "batch", "extensions"}
}

_keys := array.slice(split(spec_path, "/"), 1, 10)

# The pod spec at its usual place. If it is missing or malformed, it is an empty object, so that rules still check it.
spec := _object(object.get(input.object, _keys, {}))

# All pod specs of the object, by their paths. An object of a custom kind may have several.
specs[spec_path] := spec

specs[place.path] := _object(object.get(input.object, place.at, {})) if some place in input.embedded.pods

# All objects with settings for pods, by their paths: pod specs, and objects of custom kinds around containers outside a pod spec.
settings[path] := pod if some path, pod in specs

settings[place.path] := _object(object.get(input.object, place.at, {})) if some place in input.embedded.settings

settings[fragment.path] := fragment.pod if some fragment in input.fragments

# Single settings of containers, in the values of a release or in a patch, in the form of `containers`. Others supply the rest of such a
# container, so a rule must not report what it lacks.
fragments contains {"name": fragment.name, "path": fragment.path, "container": fragment.container, "inherits": []} if some fragment in input.fragments

# Containers and fragments, for rules that only report what is written.
written := containers if not input.fragments

written := containers | fragments if input.fragments

_lists := ["containers", "initContainers", "ephemeralContainers"]

# All containers: {"name", "path", "container"}. A malformed container is an empty object. A container outside the usual place also has
# "inherits", a list of the security contexts that apply to it, the nearest first. Rego compares the members of this set with each other, so
# they must not contain whole pods, which would be slow.
containers contains {"name": _name(item), "path": sprintf("%s/%s/%d", [spec_path, list, i]), "container": _object(item)} if {
	some list in _lists
	is_array(spec[list])
	some i, item in spec[list]
}

containers contains {"name": _name(item), "path": sprintf("%s/%s/%d", [place.path, list, i]), "container": _object(item), "inherits": [_security_of(pod)]} if {
	some place in input.embedded.pods
	pod := specs[place.path]
	some list in _lists
	is_array(pod[list])
	some i, item in pod[list]
}

containers contains {"name": _name(item), "path": place.path, "container": _whole(place, item), "inherits": inherits} if {
	some place in input.embedded.containers
	item := object.get(input.object, place.at, {})
	inherits := [_security_of(settings[path]) | some path in place.settings]
}

# A container outside a pod spec, with the defaults that its operator merges into it. Tekton calls its resources `computeResources`.
_whole(place, item) := object.union(container, {"resources": resources}) if {
	container := _merged(place, item)
	resources := container.computeResources
} else := _merged(place, item)

_merged(place, item) := object.union(_object(object.get(input.object, place.defaults, {})), _object(item))

_merged(place, item) := _object(item) if not place.defaults

# Findings about malformed pods. Every rule about pods includes them, since each rule may be used alone.
malformed contains {"msg": sprintf("%s is not a list of containers", [list]), "path": sprintf("%s/%s", [path, list])} if {
	some path, pod in specs
	some list in _lists
	value := pod[list]
	not is_array(value)
	value != null
}

malformed contains {"msg": "the pod has no containers", "path": path} if {
	some path, pod in specs
	object.get(pod, "containers", null) in {null, []}
}

malformed contains {"msg": sprintf("%s/%d is not a container", [list, i]), "path": sprintf("%s/%s/%d", [path, list, i])} if {
	some path, pod in specs
	some list in _lists
	is_array(pod[list])
	some i, item in pod[list]
	not is_object(item)
}

malformed contains {"msg": sprintf("container %q has a securityContext that is not an object", [entry.name]), "path": sprintf("%s/securityContext", [entry.path])} if {
	some entry in containers
	context := entry.container.securityContext
	not _is_object_or_null(context)
}

malformed contains {"msg": "the pod has a securityContext that is not an object", "path": sprintf("%s/securityContext", [path])} if {
	some path, pod in settings
	not _is_object_or_null(object.get(pod, "securityContext", null))
}

# Argo applies the text in podSpecPatch when it creates the pod, which can change everything, even the images.
malformed contains {"msg": "podSpecPatch may change anything in the pod", "path": sprintf("%s/podSpecPatch", [path])} if {
	some place in input.embedded.settings
	path := place.path
	not object.get(settings[path], "podSpecPatch", null) in {null, ""}
	not _is_read(sprintf("%s/podSpecPatch/~/", [path]))
}

# A patch that could be read completely is among the fragments.
_is_read(start) if {
	some fragment in input.fragments
	startswith(fragment.path, start)
}

_is_object_or_null(value) if is_object(value)

_is_object_or_null(value) if value == null

_object(item) := item if {
	is_object(item)
} else := {}

_name(item) := item.name if {
	is_string(item.name)
} else := ""

# The security context of a container; an empty object if it is missing or malformed.
security(entry) := context if {
	context := entry.container.securityContext
	is_object(context)
} else := {}

# The JSON pointer of the security context, or of the container if it has none.
security_path(entry) := sprintf("%s/securityContext", [entry.path]) if entry.container.securityContext

security_path(entry) := entry.path if not entry.container.securityContext

# The security context of the pod spec at its usual place.
pod_security := _security_of(spec)

_security_of(pod) := _object(object.get(pod, "securityContext", {}))

# The security setting that applies to a container: its own, or else that of its pod. As in the API server, null means not set.
inherited(entry, key) := value if {
	value := object.get(security(entry), key, null)
	value != null
} else := value if {
	not entry.inherits
	value := object.get(pod_security, key, null)
} else := value if {
	set_there := [value | some context in entry.inherits; value := object.get(context, key, null); value != null]
	value := set_there[0]
} else := null

# Adds a fix to a result. Without operations, the result stays as it is, so a rule can always call this function.
with_fix(result, operations) := result if count(operations) == 0

with_fix(result, operations) := object.union(result, {"fix": operations}) if count(operations) > 0

# The operation that sets a member of the container's security context.
set_security(entry, member, value) := {"op": "add", "path": sprintf("%s/securityContext/%s", [entry.path, member]), "value": value}

# Whether a fix may add settings of Kubernetes to a container. Operators may not know them in a custom kind, and pods of Windows refuse
# those for Linux.
is_fixable(entry) if {
	not entry.inherits
	not spec.os.name == "windows"
	not spec.nodeSelector["kubernetes.io/os"] == "windows"
}

# Whether the container's own security context says nothing about a member. What an author has written is never changed by a fix.
is_unset(entry, member) if object.get(security(entry), member, null) == null

# The pod spec that lists a container; undefined for a container outside a pod spec.
pod_of(entry) := spec if not entry.inherits

pod_of(entry) := specs[trim_suffix(parent, suffix)] if {
	entry.inherits
	parent := trim_right(entry.path, "0123456789")
	some list in _lists
	suffix := concat("", ["/", list, "/"])
	endswith(parent, suffix)
}

# Whether the Pod Security Standards exempt a pod from the settings of Linux. The API server refuses these settings in a pod for Windows.
is_windows(pod) if {
	pod.os.name == "windows"
	kubernetes.minor >= 25
}

# Whether root in a pod is an ordinary user on the node. The environment must state its version, because older clusters may ignore hostUsers.
has_user_namespace(pod) if {
	pod.hostUsers == false
	kubernetes.stated_minor >= 35
}

# The same two questions about the pod of a container.
runs_on_windows(entry) if is_windows(pod_of(entry))

runs_in_user_namespace(entry) if has_user_namespace(pod_of(entry))
