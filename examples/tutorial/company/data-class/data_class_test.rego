package countersign.rules.company.data_class_test

import data.countersign.rules.company.data_class as rule

_deployment(labels) := {"kind": "Deployment", "metadata": {"labels": labels}}

test_a_missing_label_is_denied if {
	count(rule.deny) == 1 with input.object as _deployment({})
}

test_the_label_is_allowed if {
	rule.deny == set() with input.object as _deployment({"data-class": "internal"})
}

test_other_kinds_are_allowed if {
	rule.deny == set() with input.object as {"kind": "Service"}
}

test_an_unknown_class_is_denied if {
	count(rule.deny) == 1 with input.object as _deployment({"data-class": "whatever"})
}
