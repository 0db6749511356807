# METADATA
# scope: package
# title: "Pipelines pin the code that they include"
# description: "Each action, reusable workflow and include from another repository is named by a commit or a digest."
# custom:
#   severity: medium
#   controls: [iso27001:A.8.19, nist-800-53:CM-2]
#   evidence_from: [files]
#   file_types: [gitlab-ci, github-workflow]
#   acts_at: check
#   remedy: "name the full commit, and keep the version in a comment; give a remote include its integrity"
#   parameters:
#     type: object
#     default: {}
#     additionalProperties: false
#     properties:
#       trusted: {type: array, items: {type: string, pattern: '[^/]$'}}
package countersign.rules.delivery.pipeline_pins

import data.countersign.lib.files
import data.countersign.lib.pipelines
import rego.v1

deny contains files.malformed[_]

deny contains {"msg": sprintf("%q is not pinned to a commit or digest", [name]), "path": path} if {
	some path, name in _names
	is_string(name)
	not regex.match(`^\./|@([0-9a-f]{40}|(sha256:)?[0-9a-f]{64}|\$\{?CI_COMMIT_SHA\}?)$`, name)
	not _is_trusted(split(name, "@")[0])
}

# The message leaves out the address, which may contain a token.
deny contains {"msg": "the remote include has no integrity", "path": path} if {
	some path, include in pipelines.includes
	address := _address(include)
	regex.match(`^https?://`, address)
	not regex.match(`^https://(raw\.githubusercontent\.com/[^/]+/[^/]+|[^?#]+/-/raw)/[0-9a-f]{40}/`, address)
	not _has_integrity(include)
}

_names[path] := name if some path, name in pipelines.uses

_names[path] := include.component if some path, include in pipelines.includes

_names[path] := sprintf("%v@%v", [include.project, object.get(include, "ref", "HEAD")]) if {
	some path, include in pipelines.includes
	include.project
	not include.component
}

_address(include) := include if is_string(include)

_address(include) := include.remote if is_string(include.remote)

_has_integrity(include) if is_string(include.integrity)

_is_trusted(name) if {
	some owner in input.parameters.trusted
	startswith(concat("", [name, "/"]), concat("", [owner, "/"]))
}
