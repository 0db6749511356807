# METADATA
# scope: package
# title: "Dockerfiles contain no credentials"
# description: "No instruction of a Dockerfile contains a password, a key or a token."
# custom:
#   severity: high
#   controls: [soc2:CC6.1, iso27001:A.5.17, nist-800-53:IA-5, pci-dss:8.6.2]
#   evidence_from: [files]
#   file_types: [dockerfile]
#   acts_at: check
#   remedy: "pass the value with RUN --mount=type=secret, and replace the leaked one"
package countersign.rules.dockerfile.secrets

import data.countersign.lib.credentials
import data.countersign.lib.dockerfiles
import rego.v1

deny contains {"msg": sprintf("%s contains %s", [instruction.command, _found(instruction)]), "path": dockerfiles.path(i)} if {
	some i, instruction in dockerfiles.instructions
}

_found(instruction) := found if {
	found := credentials.within(instruction.text)
} else := min({credentials.named(name, value) |
	instruction.command in {"ARG", "ENV"}
	some [name, value] in dockerfiles.assignments(instruction)
})
