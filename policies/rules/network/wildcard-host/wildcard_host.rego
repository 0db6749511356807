# METADATA
# scope: package
# title: "Routes name their hosts"
# description: "No Ingress, Gateway or route catches all hosts of a domain."
# custom:
#   severity: low
#   controls: [iso27001:A.8.9, nist-800-53:CM-6]
#   evidence_from: [Ingress, Gateway, HTTPRoute, TLSRoute, GRPCRoute]
#   remedy: "name each host"
package countersign.rules.network.wildcard_host

import data.countersign.lib.hosts
import rego.v1

deny contains {"msg": sprintf("%s catches every host of the domain", [entry.host]), "path": entry.path} if {
	some entry in hosts.all
	startswith(entry.host, "*")
}
