# METADATA
# scope: package
# title: "Ingresses encrypt every host"
# description: "Each host of an Ingress has a certificate in spec.tls."
# custom:
#   severity: medium
#   controls: [nsa-cisa:network-separation-and-hardening, soc2:CC6.7, iso27001:A.8.24, pci-dss:4.2.1, nist-800-53:SC-8, dora:Art.9.3.a, nis2:Art.21.2.h]
#   evidence_from: [Ingress]
#   remedy: "add the host to spec.tls with the Secret of its certificate"
package countersign.rules.network.ingress_tls

import data.countersign.lib.members
import rego.v1

_covered contains host if {
	some entry in input.object.spec.tls
	some host in entry.hosts
}

deny contains {"msg": sprintf("%s is served without TLS", [_name(rule)]), "path": sprintf("/spec/rules/%d", [i])} if {
	_is_ingress
	some i, rule in input.object.spec.rules
	not _is_covered(members.text(rule, "host"))
}

deny contains {"msg": "the default backend is served without TLS", "path": "/spec/defaultBackend"} if {
	_is_ingress
	input.object.spec.defaultBackend
	count(members.items(input.object.spec, "tls")) == 0
	count(members.items(input.object.spec, "rules")) == 0
}

_is_ingress if {
	input.object.kind == "Ingress"
	startswith(input.object.apiVersion, "networking.k8s.io/")
}

_name(rule) := rule.host if members.text(rule, "host") != ""

_name(rule) := "every host" if members.text(rule, "host") == ""

_is_covered(host) if host in _covered

# A certificate for *.example.org also covers www.example.org, but not a.b.example.org.
_is_covered(host) if concat(".", array.concat(["*"], array.slice(split(host, "."), 1, 100))) in _covered

# TLS without hosts uses the controller's own certificate for all of them.
_is_covered(_) if {
	some entry in input.object.spec.tls
	count(members.items(entry, "hosts")) == 0
}
