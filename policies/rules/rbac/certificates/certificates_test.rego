package countersign.rules.rbac.certificates_test

import data.countersign.rules.rbac.certificates as rule
import rego.v1

_denied(names) := found if {
	found := rule.deny with input.object as {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "rules": [{"apiGroups": ["certificates.k8s.io"], "resources": ["signers"], "verbs": ["approve"], "resourceNames": names}]}
}

test_own_signer if {
	_denied(["shop.example/*"]) == set()
}

test_all_signers if {
	_denied([]) == {{"msg": "rule 0 allows to approve or sign certificates of the cluster", "path": "/rules/0"}}
}

test_signer_of_kubelets if {
	_denied(["kubernetes.io/kubelet-serving"]) == {{"msg": "rule 0 allows to approve or sign certificates of the cluster", "path": "/rules/0"}}
}
