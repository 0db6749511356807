# METADATA
# scope: package
# title: "Builds verify their downloads"
# description: "No RUN passes a download straight to a shell, and each ADD from an address has a checksum."
# custom:
#   severity: high
#   controls: [soc2:CC6.8, nist-800-53:SI-7]
#   evidence_from: [files]
#   file_types: [dockerfile]
#   acts_at: check
#   remedy: "download to a file, compare it with a known checksum, and run it then; give ADD a --checksum"
package countersign.rules.dockerfile.download

import data.countersign.lib.dockerfiles
import data.countersign.lib.shell
import rego.v1

deny contains {"msg": "RUN runs a download without verifying it", "path": dockerfiles.path(i)} if {
	some i, instruction in dockerfiles.instructions
	instruction.command == "RUN"
	shell.runs_download(instruction.text)
}

deny contains {"msg": "ADD downloads a file without a checksum", "path": dockerfiles.path(i)} if {
	some i, instruction in dockerfiles.instructions
	instruction.command == "ADD"
	regex.match(`(^|[\s"])https?://`, dockerfiles.expanded(split(instruction.text, "\n")[0], i))
	not regex.match(`\.git#[0-9a-f]{40}`, instruction.text)
	count([flag | some flag in instruction.flags; startswith(flag, "--checksum=")]) == 0
}
