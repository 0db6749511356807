# METADATA
# scope: package
# title: "Containers with ports say when they are ready"
# description: "Each container of a Deployment or StatefulSet that has a port has a readiness probe."
# custom:
#   severity: low
#   controls: [dora:Art.9.2]
#   evidence_from: [Deployment, StatefulSet]
#   remedy: "add a readinessProbe that answers once the container can serve"
package countersign.rules.pod.readiness_probe

import data.countersign.lib.members
import data.countersign.lib.pods
import rego.v1

# Kinds whose pods serve until they are replaced. A Job ends, and a DaemonSet is often an agent without a port.
_kinds := {"Deployment", "StatefulSet"}

deny contains pods.malformed[_] if input.object.kind in _kinds

deny contains pods.with_fix({"msg": sprintf("container %q has a port but no readinessProbe", [entry.name]), "path": entry.path}, _fix(entry)) if {
	input.object.kind in _kinds
	some entry in pods.containers
	contains(entry.path, "/containers/")
	count(members.items(entry.container, "ports")) > 0
	object.get(entry.container, "readinessProbe", null) == null
}

# With several ports, only the author knows which one serves. The new probe must also differ from the liveness probe.
_fix(entry) := [{"op": "add", "path": sprintf("%s/readinessProbe", [entry.path]), "value": {"tcpSocket": {"port": port.containerPort}}} |
	[port] := entry.container.ports
	is_number(port.containerPort)
	members.text(port, "protocol") in {"", "TCP"}
	not entry.container.livenessProbe.tcpSocket
]
