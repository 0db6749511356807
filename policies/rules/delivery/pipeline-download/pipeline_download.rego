# METADATA
# scope: package
# title: "Pipelines verify downloads before they run them"
# description: "No script of a pipeline passes a download straight to a shell or an interpreter."
# custom:
#   severity: high
#   controls: [soc2:CC6.8, nist-800-53:SI-7]
#   evidence_from: [files]
#   file_types: [gitlab-ci, github-workflow]
#   acts_at: check
#   remedy: "download to a file, compare it with a known checksum, and run it then"
package countersign.rules.delivery.pipeline_download

import data.countersign.lib.files
import data.countersign.lib.pipelines
import data.countersign.lib.shell
import rego.v1

deny contains files.malformed[_]

deny contains {"msg": "the script runs a download without verifying it", "path": path} if {
	some path, script in pipelines.scripts
	shell.runs_download(script)
}
