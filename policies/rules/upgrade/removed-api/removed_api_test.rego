package countersign.rules.upgrade.removed_api_test

import data.countersign.rules.upgrade.removed_api as rule
import rego.v1

_results(version, kind, cluster, parameters) := results if {
	results := [rule.deny, rule.warn] with input as {
		"object": {"apiVersion": version, "kind": kind},
		"context": {"environment": {"kubernetes": cluster}},
		"parameters": parameters,
	}
}

_cron := {{"msg": "Kubernetes 1.25 removes batch/v1beta1 CronJob: use batch/v1", "path": "/apiVersion", "fix": [{"op": "replace", "path": "/apiVersion", "value": "batch/v1"}]}}

test_by_distance if {
	_results("batch/v1beta1", "CronJob", "1.24", {}) == [_cron, set()]
	_results("batch/v1beta1", "CronJob", "1.22", {}) == [set(), _cron]
	_results("batch/v1beta1", "CronJob", "1.21", {}) == [set(), set()]
	_results("batch/v1beta1", "CronJob", "1.21", {"target": "1.25"}) == [_cron, set()]
}

test_lasting_versions if {
	_results("batch/v1", "CronJob", "1.37", {}) == [set(), set()]
	_results("example.org/v1beta1", "CronJob", "1.37", {}) == [set(), set()]
}

test_no_fix_before_the_successor_exists if {
	_results("batch/v1beta1", "CronJob", "1.20", {"target": "1.25"})[0] == {{"msg": "Kubernetes 1.25 removes batch/v1beta1 CronJob: use batch/v1, which exists from 1.21", "path": "/apiVersion"}}
}

test_no_fix_if_the_fields_differ if {
	_results("extensions/v1beta1", "Ingress", "1.21", {})[0] == {{"msg": "Kubernetes 1.22 removes extensions/v1beta1 Ingress: use networking.k8s.io/v1", "path": "/apiVersion"}}
}

test_no_successor if {
	_results("policy/v1beta1", "PodSecurityPolicy", "1.24", {})[0] == {{"msg": "Kubernetes 1.25 removes policy/v1beta1 PodSecurityPolicy: no later version is known", "path": "/apiVersion"}}
}
