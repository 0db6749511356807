package countersign.set.network.namespace_policy_test

import data.countersign.lib.samples
import data.countersign.set.network.namespace_policy as rule
import rego.v1

_policy(version, namespace) := {"apiVersion": version, "kind": "NetworkPolicy", "metadata": {"namespace": namespace}}

_shop := {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop"}}

_missing := {{"msg": "namespace \"shop\" has no NetworkPolicy", "index": 0, "path": "/metadata"}}

test_covered if {
rule.deny |
	rule.warn == set() with input.objects as [samples.pod({}), _shop, _policy("networking.k8s.io/v1", "shop")]
	rule.deny == set() with input.objects as [samples.pod({})] with input.parameters as {"exempt": ["shop"]}
}

test_once_for_a_namespace if {
rule.deny | rule.warn == _missing with input.objects as [samples.pod({}), samples.deployment({}), _shop]}

test_other_policies_do_not_count if {
	rule.deny == _missing with input.objects as [samples.pod({}), _policy("networking.k8s.io/v1", "other"), _policy("example.org/v1", "shop")]
}

test_an_empty_namespace_warns if {
	[rule.deny, rule.warn] == [set(), _missing] with input.objects as [_shop]
}

test_without_a_namespace if {
	rule.deny == {{"msg": "the objects without a namespace have no NetworkPolicy", "index": 0, "path": "/metadata"}} with input.objects as [{"kind": "Pod"}]
}
