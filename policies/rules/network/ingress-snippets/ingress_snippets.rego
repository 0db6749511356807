# METADATA
# scope: package
# title: "Ingresses bring no server configuration"
# description: "No Ingress adds raw configuration to its controller."
# custom:
#   severity: high
#   controls: [iso27001:A.8.9, nist-800-53:CM-7]
#   evidence_from: [Ingress]
#   remedy: "remove the snippet, and use the annotation that exists for the setting"
package countersign.rules.network.ingress_snippets

import rego.v1

deny contains {"msg": sprintf("the annotation %q adds configuration to the server of all teams", [name]), "path": "/metadata/annotations"} if {
	input.object.kind == "Ingress"
	some name, value in input.object.metadata.annotations
	regex.match("^nginx[.](ingress[.]kubernetes[.]io|org)/.*snippets?$", name)
	value != ""
}
