# METADATA
# scope: package
# title: "Containers open no ports of the node"
# description: "No container asks for a port of its node."
# custom:
#   severity: medium
#   controls: [pss:baseline/hostPorts, cis:5.2.13, iso27001:A.8.9, nist-800-53:CM-7]
#   evidence_from: [workloads]
#   remedy: "remove hostPort and reach the pods through a Service"
package countersign.rules.pod.host_ports

import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("container %q opens port %v of the node", [entry.name, port.hostPort]), "path": sprintf("%s/ports/%d/hostPort", [entry.path, i])} if {
	some entry in pods.containers
	some i, port in entry.container.ports
	object.get(port, "hostPort", null) != null
	port.hostPort != 0
}
