# METADATA
# scope: package
# title: "SOPS Secrets are completely encrypted"
# description: "Each Secret that SOPS has encrypted has only encrypted values, at least one recipient, and a MAC."
# custom:
#   severity: high
#   controls: [nsa-cisa:secrets, soc2:CC6.1, iso27001:A.5.17, nist-800-53:IA-5, pci-dss:8.6.2]
#   evidence_from: [Secret]
#   acts_at: check
#   remedy: "encrypt the whole Secret again, and change it only with `sops edit`"
package countersign.rules.secrets.sops

import data.countersign.lib.files
import data.countersign.lib.sops
import rego.v1

deny contains {"msg": sprintf("the value of %q is not encrypted", [key]), "path": files.pointer([member, key])} if {
	sops.metadata
	some member in ["data", "stringData"]
	some key, value in input.object[member]
	value.class in {"text", "base64", "malformed"}
	not value.placeholder
}

deny contains {"msg": "the Secret has encrypted values, but the metadata of SOPS is missing", "path": files.pointer([member])} if {
	input.object.kind == "Secret"
	not sops.metadata
	some member in ["data", "stringData"]
	some value in input.object[member]
	value.class == "encrypted"
}

deny contains {"msg": "the MAC is missing or malformed", "path": "/sops/mac"} if {
	sops.metadata
	not _has_mac
}

deny contains {"msg": "the Secret has no recipient that can decrypt it", "path": "/sops"} if {
	sops.metadata
	count(sops.recipients) == 0
}

deny contains {"msg": "the recipient has no encrypted data key", "path": recipient.path} if {
	sops.metadata
	some recipient in sops.recipients
	not _has_data_key(recipient.key)
}

_has_mac if {
	is_string(sops.metadata.mac)
	regex.match(`^ENC\[AES256_GCM,data:[A-Za-z0-9+/=]+,iv:[A-Za-z0-9+/=]+,tag:[A-Za-z0-9+/=]+,type:str\]$`, sops.metadata.mac)
}

_has_data_key(key) if {
	is_string(key.enc)
	key.enc != ""
}
