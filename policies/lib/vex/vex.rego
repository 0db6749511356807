# METADATA
# scope: package
# title: VEX
# description: Tells whether signed statements of OpenVEX or CycloneDX clear an image of a vulnerability.
package countersign.lib.vex

import data.countersign.lib.claims
import rego.v1

# The statements about an image by these signers. CycloneDX can have them inside an SBOM.
statements(image, signers) := [statement |
	some kind in ["vex", "sbom"]
	some claim in claims.signed(claims.digest(image), kind, signers)
	some statement in claim.normalized.statements
]

# Whether a statement says that a vulnerability from a scan is fixed or harmless, and is newer than every statement that disagrees.
clears(all, image, found) if {
	relevant := {statement | some statement in all; found.id in statement.ids}
	some statement in relevant
	statement.status in _harmless
	_is_about(statement, image, found)
	every other in relevant { not _objects(other, statement, image, found) }
}

_harmless := {"not_affected", "fixed"}

_objects(other, statement, image, found) if {
	not other.status in _harmless
	_may_be_about(other, image, found)
	not _is_older(other, statement)
}

# The engine writes all times in one form, so they compare as texts.
_is_older(a, b) if a.at < b.at

_may_be_about(statement, image, found) if _is_about(statement, image, found)

# An objection counts even if none of its products could be read.
_may_be_about(statement, _, _) if count(statement.products) == 0

_is_about(statement, image, found) if {
	some product in statement.products
	every member, value in product { _matches(member, value, image, found) }
}

_matches("digest", digest, image, _) if digest == image.digest

_matches("image", name, image, _) if endswith(concat("", ["/", image.repository]), concat("", ["/", name]))

_matches("packages", names, _, found) if found["package"] in names

_matches("version", version, _, found) if version == found.version
