# METADATA
# scope: package
# title: SOPS
# description: The metadata of a Secret that SOPS has encrypted.
package countersign.lib.sops

import rego.v1

metadata := input.object.sops if {
	input.object.kind == "Secret"
	input.object.apiVersion == "v1"
	input.object.sops != null
}

# Each key that can decrypt the Secret: {"name", "key", "path"}. Every list counts, so that a new type of key is not overlooked.
recipients contains {"name": _name(type, key), "key": key, "path": sprintf("%s/%s/%d", [path, type, i])} if {
	some path, group in _groups
	some type, keys in group
	type != "key_groups"
	is_array(keys)
	some i, key in keys
}

_groups["/sops"] := metadata

_groups[sprintf("/sops/key_groups/%v", [i])] := group if some i, group in metadata.key_groups

_members := {"age": "recipient", "pgp": "fp", "kms": "arn", "gcp_kms": "resource_id", "hckms": "key_id"}

_name(type, key) := sprintf("%v/keys/%v", [key.vault_url, key.name]) if {
	type == "azure_kv"
} else := sprintf("%v/v1/%v/keys/%v", [key.vault_address, key.engine_path, key.key_name]) if {
	type == "hc_vault"
} else := name if {
	name := key[_members[type]]
	is_string(name)
} else := ""
