# METADATA
# scope: package
# title: "Workloads have a namespace of their own"
# description: "No workload runs in the namespace default."
# custom:
#   severity: low
#   controls: [cis:5.7.4, nsa-cisa:namespaces, iso27001:A.8.9, nist-800-53:CM-6]
#   evidence_from: [workloads]
#   remedy: "create a namespace for the application and set metadata.namespace"
package countersign.rules.pod.default_namespace

import data.countersign.lib.pods
import rego.v1

deny contains {"msg": "the workload runs in the namespace default", "path": "/metadata/namespace"} if {
	count(pods.specs) > 0
	input.object.metadata.namespace == "default"
}
