# METADATA
# scope: package
# title: "Probes and hooks call only their own pod"
# description: "No probe and no lifecycle hook names a host to call."
# custom:
#   severity: medium
#   controls: [pss:baseline/hostProbesAndHostLifecycle, iso27001:A.8.9, nist-800-53:CM-6]
#   evidence_from: [workloads]
#   remedy: "remove host; without it, the kubelet calls the pod itself"
package countersign.rules.pod.host_probes

import data.countersign.lib.pods
import rego.v1

_handlers := [
	["livenessProbe"], ["readinessProbe"], ["startupProbe"],
	["lifecycle", "postStart"], ["lifecycle", "preStop"],
]

deny contains pods.malformed[_]

deny contains {"msg": sprintf("container %q: %s calls the host %v", [entry.name, concat(".", handler), host]), "path": sprintf("%s/%s/%s/host", [entry.path, concat("/", handler), kind])} if {
	some entry in pods.containers
	some handler in _handlers
	some kind in ["httpGet", "tcpSocket"]
	host := object.get(entry.container, array.concat(handler, [kind, "host"]), "")
	not host in {"", null}
}
