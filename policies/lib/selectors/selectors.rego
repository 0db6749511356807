# METADATA
# scope: package
# title: Selectors
# description: Label selectors and namespaces, for rules that relate objects to each other.
package countersign.lib.selectors

import data.countersign.lib.members
import rego.v1

# The namespace of an object; empty if the object names none.
namespace(item) := item.metadata.namespace if {
	is_string(item.metadata.namespace)
} else := ""

# Whether a label selector matches these labels. An empty selector matches all labels, and null matches none.
matches(selector, labels) if {
	is_object(selector)
	every key, value in members.items(selector, "matchLabels") { labels[key] == value }
	every expression in members.items(selector, "matchExpressions") { _holds(expression.operator, expression, labels) }
}

_holds("In", expression, labels) if _is_listed(expression, labels)

_holds("NotIn", expression, labels) if not _is_listed(expression, labels)

_holds("Exists", expression, labels) if labels[expression.key]

_holds("DoesNotExist", expression, labels) if not labels[expression.key]

_is_listed(expression, labels) if labels[expression.key] in expression.values
