# METADATA
# scope: package
# title: "Network policies keep somebody out"
# description: "No NetworkPolicy lets every network in."
# custom:
#   severity: medium
#   controls: [nsa-cisa:network-separation-and-hardening, soc2:CC6.6, iso27001:A.8.20, iso27001:A.8.22, pci-dss:1.3.1, nist-800-53:SC-7, dora:Art.9.4.b]
#   evidence_from: [NetworkPolicy]
#   remedy: "name the pods, namespaces or networks that may connect"
package countersign.rules.network.open_policy

import data.countersign.lib.members
import rego.v1

deny contains {"msg": "the policy lets everybody in", "path": sprintf("/spec/ingress/%d", [i])} if {
	input.object.kind == "NetworkPolicy"
	some i, rule in input.object.spec.ingress
	_is_open(rule)
}

# Without `from`, a rule holds for all. One that is limited to ports is how a policy opens a web server, so it is allowed.
_is_open(rule) if {
	count(members.items(rule, "from")) == 0
	count(members.items(rule, "ports")) == 0
}

_is_open(rule) if {
	some peer in rule.from
	endswith(peer.ipBlock.cidr, "/0")
	count(members.items(peer.ipBlock, "except")) == 0
	count(members.items(rule, "ports")) == 0
}
