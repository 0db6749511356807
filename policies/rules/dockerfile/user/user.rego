# METADATA
# scope: package
# title: "Images do not start as root"
# description: "The last stage of a Dockerfile sets a user other than root."
# custom:
#   severity: medium
#   controls: [nsa-cisa:building-secure-container-images]
#   evidence_from: [files]
#   file_types: [dockerfile]
#   acts_at: check
#   remedy: "end the last stage with a numeric user, such as USER 10001"
package countersign.rules.dockerfile.user

import data.countersign.lib.dockerfiles
import rego.v1

deny contains {"msg": "the image starts as root", "path": dockerfiles.path(index)} if {
	index := max(_users)
	regex.match(`^"?(root|0+)"?(:|$)`, dockerfiles.expanded(dockerfiles.instructions[index].text, index))
}

deny contains {"msg": "the last stage sets no user", "path": dockerfiles.path(dockerfiles.stages[_last].index)} if {
	count(_users) == 0
	not regex.match(`nonroot|rootless|unprivileged`, dockerfiles.stages[min(_chain)].base)
}

_last := count(dockerfiles.stages) - 1

# The last stage and the stages that it builds on.
_chain := graph.reachable(dockerfiles.parents, {_last})

_users contains i if {
	some i, instruction in dockerfiles.instructions
	instruction.command == "USER"
	instruction.stage in _chain
}
