package countersign.lib.selectors_test

import data.countersign.lib.selectors
import rego.v1

test_labels if {
	selectors.matches({}, {})
	selectors.matches({"matchLabels": {"app": "web"}}, {"app": "web", "tier": "front"})
	not selectors.matches({"matchLabels": {"app": "web", "tier": "front"}}, {"app": "web"})
	not selectors.matches(null, {"app": "web"})
}

_matching(labels) := {operator |
	some operator in ["In", "NotIn", "Exists", "DoesNotExist", "Unknown"]
	selectors.matches({"matchExpressions": [{"key": "app", "operator": operator, "values": ["web"]}]}, labels)
}

test_expressions if {
	_matching({"app": "web"}) == {"In", "Exists"}
	_matching({"app": "db"}) == {"NotIn", "Exists"}
	_matching({}) == {"NotIn", "DoesNotExist"}
}

test_namespace if {
	selectors.namespace({"metadata": {"namespace": "shop"}}) == "shop"
	selectors.namespace({"metadata": {"namespace": null}}) == ""
}
