package countersign.rules.upgrade.removed_field_test

import data.countersign.lib.samples
import data.countersign.rules.upgrade.removed_field as rule
import rego.v1

_claiming := samples.pod({"resourceClaims": [{"source": null}, {"source": {}}]})

test_next_version if {
	rule.deny == {{"msg": "Kubernetes 1.31 removes the field \"source\"", "path": "/spec/resourceClaims/1/source"}} with input.object as _claiming with input.parameters as {} with input.context.environment.kubernetes as "1.30"
}

test_later_version if {
	rule.deny == set() with input.object as _claiming with input.parameters as {} with input.context.environment.kubernetes as "1.29"
}

test_a_custom_kind_of_the_same_name if {
	rule.deny == set() with input.object as object.union(_claiming, {"apiVersion": "example.org/v1"}) with input.parameters as {}
}
