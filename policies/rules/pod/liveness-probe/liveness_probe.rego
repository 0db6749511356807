# METADATA
# scope: package
# title: "A liveness probe is not the readiness probe"
# description: "No container uses the same check for liveness and readiness without more patience for liveness."
# custom:
#   severity: low
#   controls: [dora:Art.9.2]
#   evidence_from: [Deployment, StatefulSet]
#   remedy: "let livenessProbe check only the process itself, or raise its failureThreshold"
package countersign.rules.pod.liveness_probe

import data.countersign.lib.pods
import rego.v1

# Kinds whose pods serve until they are replaced. A Job ends, and a DaemonSet is often an agent without a port.
_kinds := {"Deployment", "StatefulSet"}

deny contains pods.malformed[_] if input.object.kind in _kinds

deny contains {"msg": sprintf("container %q is restarted as soon as it is not ready", [entry.name]), "path": sprintf("%s/livenessProbe", [entry.path])} if {
	input.object.kind in _kinds
	some entry in pods.containers
	live := entry.container.livenessProbe
	ready := entry.container.readinessProbe
	_check(live) == _check(ready)
	_patience(live) <= _patience(ready)
}

_check(probe) := {kind: probe[kind] | some kind in ["exec", "grpc", "httpGet", "tcpSocket"]; probe[kind]}

# Seconds until a probe gives up, with the defaults of Kubernetes.
_patience(probe) := object.get(probe, "failureThreshold", 3) * object.get(probe, "periodSeconds", 10)
