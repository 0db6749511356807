# METADATA
# scope: package
# title: "Containers open no ports of the node"
# description: "No container asks for a port of its node."
# custom:
#   severity: medium
#   controls: [cis:5.2.13, pss:baseline/hostPorts, nsa-cisa:pod-security-enforcement, nsa-cisa:network-separation-and-hardening, soc2:CC6.6, soc2:CC7.1, iso27001:A.8.9, iso27001:A.8.20, pci-dss:1.3.1, pci-dss:2.2.6, nist-800-53:CM-7, nist-800-53:CM-6, nist-800-53:SC-7, nist-ssdf:PW.9, dora:Art.9.4.b]
#   evidence_from: [workloads]
#   remedy: "remove hostPort and reach the pods through a Service"
package countersign.rules.pod.host_ports

import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("container %q opens port %v of the node", [entry.name, port.hostPort]), "path": sprintf("%s/ports/%d/hostPort", [entry.path, i])} if {
	some entry in pods.written
	some i, port in entry.container.ports
	object.get(port, "hostPort", null) != null
	port.hostPort != 0
}
