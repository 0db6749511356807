package countersign.lib.members_test

import data.countersign.lib.members
import rego.v1

test_missing_and_null if {
	every parent in [{}, {"a": null}, null] {
		members.items(parent, "a") == []
		members.text(parent, "a") == ""
	}
}

test_present if {
	members.items({"a": [1]}, "a") == [1]
	members.text({"a": "b"}, "a") == "b"
	members.items({"a": 1}, "a") == 1
}

test_is_on if {
	[value | some value in [true, false, null, "false"]; members.is_on(value)] == [true, "false"]
}
