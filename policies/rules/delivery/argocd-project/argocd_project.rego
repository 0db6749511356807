# METADATA
# scope: package
# title: "Argo CD applications belong to a project of their team"
# description: "No Application is in the project default."
# custom:
#   severity: medium
#   controls: [soc2:CC6.1, iso27001:A.8.2, nist-800-53:CM-5]
#   evidence_from: [Application, ApplicationSet]
#   remedy: "create an AppProject for the team, and set spec.project"
package countersign.rules.delivery.argocd_project

import rego.v1

deny contains {"msg": "the project default allows every repository, cluster and kind", "path": "/spec/project"} if {
	input.object.kind == "Application"
	startswith(input.object.apiVersion, "argoproj.io/")
	object.get(input.object, ["spec", "project"], "default") in {"default", ""}
}

deny contains {"msg": "the project default allows every repository, cluster and kind", "path": "/spec/template/spec/project"} if {
	input.object.kind == "ApplicationSet"
	startswith(input.object.apiVersion, "argoproj.io/")
	input.object.spec.template.spec.project == "default"
}
