# METADATA
# scope: package
# title: "Secrets are not stored in plain text"
# description: "No Secret in a repository has readable values."
# custom:
#   severity: high
#   controls: [nsa-cisa:secrets, soc2:CC6.1, iso27001:A.5.17, pci-dss:8.6.2, nist-800-53:IA-5]
#   evidence_from: [Secret]
#   acts_at: check
#   remedy: "encrypt it with SOPS or as a SealedSecret, or let an operator such as External Secrets create it"
package countersign.rules.secrets.plaintext

import rego.v1

deny contains {"msg": sprintf("the value of %q is readable by everybody who can read this file", [key]), "path": sprintf("/%s/%s", [member, _escaped(key)])} if {
	input.phase == "check"
	input.object.apiVersion == "v1"
	input.object.kind == "Secret"
	some member in ["data", "stringData"]
	some key, value in input.object[member]
	value.class in {"base64", "text"}
	value.length > 0
	not value.placeholder
	not value.harmless
	not _is_public(key)
}

# Certificates, the keys of SSH hosts and the ids of OAuth clients are public.
_is_public(key) if key in {"ca.crt", "tls.crt", "known_hosts", "client-id"}

# Argo CD keeps the settings of a repository in a Secret, even if it needs no credential. The address may contain one.
_is_public(key) if {
	input.object.metadata.labels["argocd.argoproj.io/secret-type"]
	key in {"enableOCI", "name", "project", "type"}
}

_escaped(key) := replace(replace(key, "~", "~0"), "/", "~1")
