# METADATA
# scope: package
# title: Terraform plans
# description: The resources of a plan from `terraform show -json`, by their JSON pointers.
package countersign.lib.plans

import data.countersign.lib.members
import rego.v1

changes[sprintf("/resource_changes/%v", [i])] := resource if {
	some i, resource in input.file.content.resource_changes
	not resource.mode == "data"
}

# Findings about a plan that does not show all changes. Every rule about plans includes them, since each rule may be used alone.
malformed contains {"msg": "planning failed, so the plan is incomplete", "path": "/errored"} if input.file.content.errored == true

malformed contains {"msg": "the file must be a plan from `terraform show -json`, in format 0 or 1", "path": ""} if not _is_plan

_is_plan if {
	plan := input.file.content
	is_string(plan.format_version)
	regex.match(`^[01]\.`, plan.format_version)

	# A state has none of these members. `terraform show -json` prints the state if it gets no plan.
	count(object.keys(plan) & {"resource_changes", "errored", "timestamp"}) > 0
	is_array(members.items(plan, "resource_changes"))
	every resource in changes {
		is_string(resource.address)
		is_string(resource.type)
		is_array(resource.change.actions)
	}
}
