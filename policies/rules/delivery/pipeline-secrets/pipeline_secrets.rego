# METADATA
# scope: package
# title: "Pipelines keep secrets out of logs and files"
# description: "No pipeline prints a secret or all variables, switches on the debug trace, or contains a credential."
# custom:
#   severity: high
#   controls: [soc2:CC6.1, iso27001:A.5.17, nist-800-53:IA-5, pci-dss:8.6.2]
#   evidence_from: [files]
#   file_types: [gitlab-ci, github-workflow]
#   acts_at: check
#   remedy: "keep the secret in a masked variable, and pass it to programs by a pipe or a file"
package countersign.rules.delivery.pipeline_secrets

import data.countersign.lib.credentials
import data.countersign.lib.files
import data.countersign.lib.pipelines
import data.countersign.lib.shell
import rego.v1

deny contains files.malformed[_]

deny contains {"msg": "the script prints a secret to the log", "path": path} if {
	some path, script in pipelines.scripts
	shell.prints_secret(script)
}

deny contains {"msg": "the script prints all variables to the log", "path": path} if {
	some path, script in pipelines.scripts
	shell.prints_environment(script)
}

deny contains {"msg": sprintf("the script contains %s", [credentials.within(script)]), "path": path} if {
	some path, script in pipelines.scripts
}

deny contains {"msg": sprintf("%s can reveal secrets in the log", [variable.name]), "path": path} if {
	some path, variable in pipelines.variables
	variable.name in {"CI_DEBUG_TRACE", "CI_DEBUG_SERVICES"}
	variable.value in {true, "true", "True", "TRUE", 1, "1"}
}

deny contains {"msg": sprintf("the variable %q contains %s", [variable.name, found]), "path": path} if {
	some path, variable in pipelines.variables
	found := credentials.named(variable.name, variable.value)
}
