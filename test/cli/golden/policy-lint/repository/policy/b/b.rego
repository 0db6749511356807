# METADATA
# scope: package
# title: Few replicas
# description: A rule with mistakes.
# custom:
#   severity: low
#   controls: [iso27001:A.8.99, ours:1]
#   remedy: lower the number
package countersign.rules.custom.b

deny contains   "no" if input.parameters.strict == data.limits.strict
