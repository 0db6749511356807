# METADATA
# scope: package
# title: "Production workloads run more than one pod"
# description: "Each Deployment has at least two replicas, unless an autoscaler sets their number."
# custom:
#   severity: low
#   controls: [iso27001:A.8.14, dora:Art.9.2, nis2:Art.21.2.c]
#   evidence_from: [Deployment]
#   remedy: "set spec.replicas to 2 or more, or remove it if an autoscaler sets it"
package countersign.rules.pod.replicas

import rego.v1

deny contains {"msg": sprintf("the Deployment runs %v pod", [input.object.spec.replicas]), "path": "/spec/replicas"} if {
	input.object.kind == "Deployment"
	input.object.spec.replicas == 1
	_is_production
}

# Other tiers save resources with a single pod.
_is_production if object.get(input.context, ["environment", "tier"], "production") == "production"
