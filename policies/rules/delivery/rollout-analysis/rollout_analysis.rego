# METADATA
# scope: package
# title: "Canary rollouts measure before they go on"
# description: "Each Argo Rollout with canary steps analyses the new version, or waits for a person."
# custom:
#   severity: low
#   controls: [iso27001:A.8.32, nist-800-53:CM-3]
#   evidence_from: [Rollout]
#   remedy: "add an analysis to the steps, or a pause without a duration"
package countersign.rules.delivery.rollout_analysis

import data.countersign.lib.members
import rego.v1

deny contains {"msg": "the new version gets all traffic whatever happens", "path": "/spec/strategy/canary/steps"} if {
	input.object.kind == "Rollout"
	startswith(input.object.apiVersion, "argoproj.io/")
	canary := input.object.spec.strategy.canary
	count(members.items(canary, "steps")) > 0
	not canary.analysis
	not _is_checked(canary.steps)
}

_is_checked(steps) if {
	some step in steps
	some kind in ["analysis", "experiment"]
	step[kind]
}

# A pause without a duration lasts until somebody promotes the rollout.
_is_checked(steps) if {
	some step in steps
	pause := step.pause
	object.get(_object(pause), "duration", null) == null
}

_object(value) := value if is_object(value)

_object(value) := {} if not is_object(value)
