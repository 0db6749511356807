# METADATA
# scope: package
# title: Few replicas
# description: A rule with mistakes.
# custom:
#   severity: low
#   controls: []
#   remedy: lower the number
#   efective_on: "2027-01-01"
#   parameters: {type: object, properties: {most: {type: integer}}, default: {most: many}}
package countersign.rules.custom.a

import data.countersign.lib.pods

# Comments may say input.anything.
deny contains "so may strings: input.anything" if {
	input.kind == "Deployment"
	input.spec.replicas > input.parameters.max
	input.object.metadata.lables.team
	input.context.enviroment.name == "production"
	count(pods.contaners) > input.parameters.most
	print(input.object.metadata.labels)

	# countersign ignore:unknown-input
	not input.future
}

deny_more contains "never reported" if input.object.spec.paused
