package countersign.rules.rbac.built_in_roles_test

import data.countersign.rules.rbac.built_in_roles as rule
import rego.v1

_denied(role, name) := found if {
	found := rule.deny with input.object as {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding", "roleRef": {"kind": "ClusterRole", "name": role}, "subjects": [{"kind": "ServiceAccount", "name": name, "namespace": "kube-system"}]}
}

test_view if {
	_denied("view", "ci") == set()
}

test_controller_of_kubernetes if {
	_denied("system:controller:namespace-controller", "namespace-controller") == set()
}

test_edit if {
	_denied("edit", "ci") == {{"msg": "the role \"edit\" allows \"ci\" to read all Secrets and create tokens", "path": "/subjects/0"}}
}
