# METADATA
# scope: package
# title: "Plans destroy no stored data"
# description: "No Terraform plan deletes or replaces a database, a bucket, a disk, a key or a cluster."
# custom:
#   severity: high
#   controls: [iso27001:A.8.32, nist-800-53:CM-3]
#   evidence_from: [files]
#   file_types: [terraform-plan]
#   acts_at: check
#   remedy: "use a moved block for a new name; if the loss is intended, list the address in the parameter allowed"
#   parameters:
#     type: object
#     default: {}
#     additionalProperties: false
#     properties:
#       types: {type: array, items: {type: string}}
#       allowed: {type: array, items: {type: string}}
package countersign.rules.terraform.data_loss

import data.countersign.lib.plans
import rego.v1

deny contains plans.malformed[_]

deny contains {"msg": sprintf("the plan destroys %v with its data", [resource.address]), "path": path} if {
	some path, resource in plans.changes
	"delete" in resource.change.actions
	resource.type in (_stores | {type | some type in input.parameters.types})
	not resource.address in object.get(input.parameters, "allowed", [])
}

_stores := {
	"aws_db_instance", "aws_docdb_cluster", "aws_dynamodb_table", "aws_ebs_volume", "aws_efs_file_system", "aws_eks_cluster",
	"aws_kms_key", "aws_opensearch_domain", "aws_rds_cluster", "aws_redshift_cluster", "aws_s3_bucket",
	"azurerm_cosmosdb_account", "azurerm_key_vault", "azurerm_kubernetes_cluster", "azurerm_managed_disk", "azurerm_mssql_database",
	"azurerm_mysql_flexible_server", "azurerm_postgresql_flexible_server", "azurerm_storage_account",
	"google_bigquery_dataset", "google_compute_disk", "google_container_cluster", "google_kms_crypto_key", "google_spanner_database",
	"google_sql_database", "google_sql_database_instance", "google_storage_bucket",
	"kubernetes_namespace", "kubernetes_namespace_v1", "kubernetes_persistent_volume_claim", "kubernetes_persistent_volume_claim_v1",
}
