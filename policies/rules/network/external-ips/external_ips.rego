# METADATA
# scope: package
# title: "Services claim no addresses"
# description: "No Service lists external IP addresses."
# custom:
#   severity: high
#   controls: [iso27001:A.8.9, nist-800-53:CM-6]
#   evidence_from: [Service]
#   remedy: "remove externalIPs and use a load balancer or an Ingress"
package countersign.rules.network.external_ips

import data.countersign.lib.members
import rego.v1

deny contains {"msg": sprintf("the Service receives the traffic for %s", [concat(", ", input.object.spec.externalIPs)]), "path": "/spec/externalIPs"} if {
	input.object.kind == "Service"
	count(members.items(input.object.spec, "externalIPs")) > 0
}
