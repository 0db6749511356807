package countersign.rules.pod.readiness_probe_test

import data.countersign.lib.samples
import data.countersign.rules.pod.readiness_probe as rule
import rego.v1

_web(members) := samples.deployment({"template": {"spec": {"containers": [object.union({"name": "web"}, members)], "initContainers": [{"name": "init", "ports": [{"containerPort": 1}]}]}}})

test_probed_or_without_ports if {
	rule.deny == set() with input.object as _web({"ports": [{"containerPort": 80}], "readinessProbe": {"httpGet": {"port": 80}}})
	rule.deny == set() with input.object as _web({})
	rule.deny == set() with input.object as samples.container({"ports": [{"containerPort": 80}]})
}

test_missing if {
	samples.plain(rule.deny) == {{"msg": "container \"web\" has a port but no readinessProbe", "path": "/spec/template/spec/containers/0"}} with input.object as _web({"ports": [{"containerPort": 80}]})
}

test_fix if {
	samples.fixes(rule.deny) == {{"op": "add", "path": "/spec/template/spec/containers/0/readinessProbe", "value": {"tcpSocket": {"port": 80}}}} with input.object as _web({"ports": [{"containerPort": 80}]})
	every ports in [[{"containerPort": 53, "protocol": "UDP"}], [{"containerPort": 80}, {"containerPort": 81}]] {
		samples.fixes(rule.deny) == set() with input.object as _web({"ports": ports})
	}
}
