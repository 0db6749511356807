# METADATA
# scope: package
# title: "GitLab agents serve only protected jobs"
# description: "Each grant in ci_access of a GitLab agent is limited to named environments and to protected branches."
# custom:
#   severity: high
#   controls: [soc2:CC6.1, iso27001:A.8.2, nist-800-53:CM-5]
#   evidence_from: [files]
#   file_types: [gitlab-agent]
#   acts_at: check
#   remedy: "list the environments of the grant, and set protected_branches_only to true"
#   parameters:
#     type: object
#     default: {}
#     additionalProperties: false
#     properties:
#       unprotected: {type: array, items: {type: string, minLength: 1}}
package countersign.rules.delivery.agent_access

import data.countersign.lib.files
import rego.v1

deny contains files.malformed[_]

deny contains {"msg": "jobs of every environment can use the agent", "path": path} if {
	some path, grant in _grants
	not _names_environments(grant)
}

deny contains object.union({"msg": "jobs of unprotected branches can use the agent", "path": path}, _fix(path, grant)) if {
	some path, grant in _grants
	not grant.protected_branches_only == true
	not _is_for_reviews(grant)
}

_grants[files.pointer(["ci_access", list, i])] := grant if {
	some list in ["projects", "groups"]
	some i, grant in input.file.content.ci_access[list]
}

_grants["/ci_access/instance"] := input.file.content.ci_access.instance if input.file.content.ci_access.instance != null

_names_environments(grant) if {
	is_array(grant.environments)
	count(grant.environments) > 0
	not "*" in grant.environments
}

_is_for_reviews(grant) if {
	_names_environments(grant)
	every name in grant.environments { name in object.get(input.parameters, "unprotected", ["review/*"]) }
}

_fix(path, grant) := {"fix": [{"op": "add", "path": concat("", [path, "/protected_branches_only"]), "value": true}]} if {
	is_object(grant)
	not "protected_branches_only" in object.keys(grant)
} else := {}
