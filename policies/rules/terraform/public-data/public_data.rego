# METADATA
# scope: package
# title: "Plans make no buckets or databases public"
# description: "No Terraform plan gives everybody access to a bucket, or puts a database on the internet."
# custom:
#   severity: high
#   controls: [soc2:CC6.1, iso27001:A.5.15]
#   evidence_from: [files]
#   file_types: [terraform-plan]
#   acts_at: check
#   remedy: "make the resource private; if it is meant to be public, list its address in the parameter allowed"
#   parameters:
#     type: object
#     default: {}
#     additionalProperties: false
#     properties:
#       allowed: {type: array, items: {type: string}}
package countersign.rules.terraform.public_data

import data.countersign.lib.plans
import rego.v1

deny contains plans.malformed[_]

deny contains {"msg": sprintf("%v is open to everybody", [resource.address]), "path": path} if {
	some path, resource in plans.changes
	_is_public(resource.type, resource.change.after)
	not resource.address in object.get(input.parameters, "allowed", [])
}

_is_public(type, bucket) if {
	type in {"aws_s3_bucket", "aws_s3_bucket_acl"}
	bucket.acl in {"public-read", "public-read-write", "authenticated-read"}
}

_is_public("aws_s3_bucket_policy", bucket) if {
	json.is_valid(bucket.policy)
	walk(json.unmarshal(bucket.policy), [_, statement])
	statement.Effect == "Allow"
	not statement.Condition
	walk(statement.Principal, [_, "*"])
}

_is_public(type, database) if {
	type in {"aws_db_instance", "aws_rds_cluster_instance", "aws_redshift_cluster"}
	database.publicly_accessible == true
}

_is_public("azurerm_storage_container", container) if container.container_access_type in {"blob", "container"}

_is_public(type, grant) if {
	regex.match(`^google_(storage_bucket|bigquery_dataset)_iam_(member|binding)$`, type)
	some name in ["member", "members"]
	walk(grant[name], [_, member])
	member in {"allUsers", "allAuthenticatedUsers"}
}

_is_public("google_sql_database_instance", database) if {
	database.settings[_].ip_configuration[_].authorized_networks[_].value == "0.0.0.0/0"
}
