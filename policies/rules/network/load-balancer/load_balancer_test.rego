package countersign.rules.network.load_balancer_test

import data.countersign.rules.network.load_balancer as rule
import rego.v1

_service(spec, annotations) := {"kind": "Service", "metadata": {"annotations": annotations}, "spec": spec}

_open := {{"msg": "the load balancer is open to every network", "path": "/spec/type"}}

test_limited if {
	rule.deny == set() with input.object as _service({"type": "ClusterIP"}, {})
	rule.deny == set() with input.object as _service({"type": "LoadBalancer", "loadBalancerSourceRanges": ["10.0.0.0/8"]}, {})
	rule.deny == set() with input.object as _service({"type": "LoadBalancer"}, {"networking.gke.io/load-balancer-type": "Internal"})
}

test_open if {
	rule.deny == _open with input.object as _service({"type": "LoadBalancer"}, {})
	rule.deny == _open with input.object as _service({"type": "LoadBalancer", "loadBalancerSourceRanges": ["10.0.0.0/8", "0.0.0.0/0"]}, {})
	rule.deny == _open with input.object as _service({"type": "LoadBalancer"}, {"service.beta.kubernetes.io/aws-load-balancer-scheme": "internet-facing"})
}

test_ranges_in_the_annotation if {
	every ranges, findings in {"10.0.0.0/8, 192.0.2.0/24": 0, "10.0.0.0/8, 0.0.0.0/0 ": 1, "": 1} {
		metadata := {"annotations": {"service.beta.kubernetes.io/load-balancer-source-ranges": ranges}}
		count(rule.deny) == findings with input.object as {"kind": "Service", "metadata": metadata, "spec": {"type": "LoadBalancer"}}
	}
}
