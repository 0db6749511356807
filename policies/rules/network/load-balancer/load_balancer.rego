# METADATA
# scope: package
# title: "Load balancers say who may use them"
# description: "Each Service of type LoadBalancer is internal, or lists the networks that may reach it."
# custom:
#   severity: medium
#   controls: [nsa-cisa:network-separation-and-hardening, soc2:CC6.6, iso27001:A.8.20, pci-dss:1.3.1, nist-800-53:SC-7, dora:Art.9.4.b]
#   evidence_from: [Service]
#   remedy: "set loadBalancerSourceRanges, make the load balancer internal, or use an Ingress"
package countersign.rules.network.load_balancer

import data.countersign.lib.members
import rego.v1

# Annotations that keep a load balancer inside the own network, with the values that do so.
_internal := {
	"service.beta.kubernetes.io/aws-load-balancer-internal": {"true", "0.0.0.0/0"},
	"service.beta.kubernetes.io/aws-load-balancer-scheme": {"internal"},
	"service.beta.kubernetes.io/azure-load-balancer-internal": {"true"},
	"networking.gke.io/load-balancer-type": {"Internal", "internal"},
	"cloud.google.com/load-balancer-type": {"Internal", "internal"},
	"service.beta.kubernetes.io/openstack-internal-load-balancer": {"true"},
}

deny contains {"msg": "the load balancer is open to every network", "path": "/spec/type"} if {
	input.object.kind == "Service"
	input.object.spec.type == "LoadBalancer"
	not _is_internal
	not _is_limited
}

_is_internal if {
	some name, values in _internal
	lower(members.text(input.object.metadata.annotations, name)) in {lower(value) | some value in values}
}

_is_limited if {
	count(_ranges) > 0
	every range in _ranges { not endswith(trim_space(range), "/0") }
}

# Kubernetes reads the annotation only if the field is empty.
_ranges := listed if {
	listed := members.items(input.object.spec, "loadBalancerSourceRanges")
	count(listed) > 0
} else := split(text, ",") if {
	text := members.text(input.object.metadata.annotations, "service.beta.kubernetes.io/load-balancer-source-ranges")
	trim_space(text) != ""
}
