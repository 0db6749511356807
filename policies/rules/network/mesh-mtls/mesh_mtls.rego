# METADATA
# scope: package
# title: "The mesh encrypts between services"
# description: "No Istio policy switches off mutual TLS or makes it optional."
# custom:
#   severity: medium
#   controls: [soc2:CC6.7, iso27001:A.8.24, nist-800-53:SC-8, dora:Art.9.3.a, nis2:Art.21.2.h]
#   evidence_from: [PeerAuthentication, DestinationRule]
#   remedy: "set mtls.mode to STRICT"
package countersign.rules.network.mesh_mtls

import rego.v1

deny contains {"msg": sprintf("mutual TLS is %s", [_said[mode]]), "path": "/spec/mtls/mode"} if {
	input.object.kind == "PeerAuthentication"
	mode := input.object.spec.mtls.mode
	_said[mode]
}

deny contains {"msg": sprintf("mutual TLS is %s for port %s", [_said[rule.mode], port]), "path": sprintf("/spec/portLevelMtls/%s/mode", [port])} if {
	input.object.kind == "PeerAuthentication"
	some port, rule in input.object.spec.portLevelMtls
	_said[rule.mode]
}

deny contains {"msg": "requests to this host are not encrypted", "path": sprintf("%s/tls/mode", [path])} if {
	input.object.kind == "DestinationRule"
	some path, policy in _policies
	policy.tls.mode == "DISABLE"
}

deny contains {"msg": "requests to this port are not encrypted", "path": sprintf("%s/portLevelSettings/%d/tls/mode", [path, i])} if {
	input.object.kind == "DestinationRule"
	some path, policy in _policies
	some i, port in policy.portLevelSettings
	port.tls.mode == "DISABLE"
}

# The traffic policies of a DestinationRule, by their paths.
_policies[path] := input.object.spec.trafficPolicy if path := "/spec/trafficPolicy"

_policies[sprintf("/spec/subsets/%d/trafficPolicy", [i])] := subset.trafficPolicy if some i, subset in input.object.spec.subsets

_said := {"DISABLE": "switched off", "PERMISSIVE": "optional"}
