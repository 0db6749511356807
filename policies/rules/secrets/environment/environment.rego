# METADATA
# scope: package
# title: "Containers get credentials from Secrets"
# description: "No environment variable of a container has a credential as its value."
# custom:
#   severity: high
#   controls: [nsa-cisa:secrets, soc2:CC6.1, iso27001:A.5.17, pci-dss:8.6.2, nist-800-53:IA-5]
#   evidence_from: [workloads]
#   remedy: "put the value into a Secret, and refer to it with valueFrom.secretKeyRef"
package countersign.rules.secrets.environment

import data.countersign.lib.credentials
import data.countersign.lib.pods
import rego.v1

deny contains pods.malformed[_]

deny contains {"msg": sprintf("container %q: the variable %v contains %s", [entry.name, variable.name, found]), "path": sprintf("%s/env/%d/value", [entry.path, i])} if {
	some entry in pods.written
	some i, variable in entry.container.env
	found := credentials.named(variable.name, variable.value)
}
