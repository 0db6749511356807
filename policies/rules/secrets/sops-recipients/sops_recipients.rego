# METADATA
# scope: package
# title: "Only allowed keys can decrypt SOPS Secrets"
# description: "Each recipient of a Secret that SOPS has encrypted is one that the parameters list."
# custom:
#   severity: high
#   controls: [nsa-cisa:secrets, soc2:CC6.1, iso27001:A.5.17, nist-800-53:IA-5]
#   evidence_from: [Secret]
#   acts_at: check
#   remedy: "remove the recipient from .sops.yaml, run `sops updatekeys` and `sops rotate`, and replace the secret"
#   parameters:
#     type: object
#     additionalProperties: false
#     required: [recipients]
#     properties:
#       recipients: {type: array, minItems: 1, items: {type: string, minLength: 1}}
package countersign.rules.secrets.sops_recipients

import data.countersign.lib.sops
import rego.v1

deny contains {"msg": sprintf("the recipient %q is not allowed", [recipient.name]), "path": recipient.path} if {
	sops.metadata
	some recipient in sops.recipients
	not recipient.name in input.parameters.recipients
}
