# METADATA
# scope: package
# title: Members
# description: Reads members that may be null. The API server treats null as missing, and templates often write it.
package countersign.lib.members

import rego.v1

# The items of a member; none if it is missing or null. A member of another type than a list stays as it is, so that a rule fails on it.
items(parent, name) := value if {
	value := object.get(_known(parent), name, null)
	value != null
} else := []

# The parent may be null too.
_known(parent) := parent if parent != null

_known(parent) := {} if parent == null

# The text of a member; empty if it is missing or null.
text(parent, name) := value if {
	value := object.get(_known(parent), name, null)
	value != null
} else := ""

# Whether a switch is on. A value of the wrong type counts as on, so that a rule denies it.
is_on(value) if {
	value != false
	value != null
}
