# METADATA
# scope: package
# title: "A liveness probe is not the readiness probe"
# description: "No container uses the same check for liveness and readiness without more patience for liveness."
# custom:
#   severity: low
#   controls: []
#   evidence_from: [Deployment, StatefulSet]
#   remedy: "let livenessProbe check only the process itself, or raise its failureThreshold"
package countersign.rules.pod.liveness_probe

import data.countersign.lib.pods
import rego.v1

# Kinds whose pods serve until they are replaced. A Job ends, and a DaemonSet is often an agent without a port.
_kinds := {"Deployment", "StatefulSet"}

deny contains pods.malformed[_] if input.object.kind in _kinds

deny contains pods.with_fix({"msg": sprintf("container %q is restarted as soon as it is not ready", [entry.name]), "path": sprintf("%s/livenessProbe", [entry.path])}, _fix(entry, live, ready)) if {
	input.object.kind in _kinds
	some entry in pods.containers
	live := entry.container.livenessProbe
	ready := entry.container.readinessProbe
	is_object(live)
	is_object(ready)
	some kind in ["exec", "grpc", "httpGet", "tcpSocket"]
	live[kind] != null
	live[kind] == ready[kind]
	_patience(live) <= _patience(ready)
}

# Seconds until a probe gives up, with the defaults of Kubernetes.
_patience(probe) := _number(probe, "failureThreshold", 3) * _number(probe, "periodSeconds", 10)

_number(probe, name, usual) := probe[name] if {
	is_number(probe[name])
	probe[name] > 0
} else := usual

_fix(entry, live, ready) := [{"op": "add", "path": sprintf("%s/livenessProbe/failureThreshold", [entry.path]), "value": failures} |
	object.get(live, "failureThreshold", null) == null
	failures := ceil((2 * _patience(ready)) / _number(live, "periodSeconds", 10))
]
