package countersign.rules.pod.host_probes_test

import data.countersign.lib.samples
import data.countersign.rules.pod.host_probes as rule
import rego.v1

test_own_pod if {
	rule.deny == set() with input.object as samples.container({"livenessProbe": {"httpGet": {"port": 80, "host": ""}}, "readinessProbe": null})
}

test_hosts if {
	rule.deny == {
		{"msg": "container \"web\": livenessProbe calls the host 10.0.0.1", "path": "/spec/containers/0/livenessProbe/httpGet/host"},
		{"msg": "container \"web\": lifecycle.preStop calls the host db", "path": "/spec/containers/0/lifecycle/preStop/tcpSocket/host"},
	} with input.object as samples.container({"livenessProbe": {"httpGet": {"port": 80, "host": "10.0.0.1"}}, "lifecycle": {"preStop": {"tcpSocket": {"host": "db"}}}})
}

test_before_the_standard_had_the_control if {
	rule.deny == set() with input.object as samples.container({"livenessProbe": {"httpGet": {"host": "db.example"}}}) with input.context.environment.kubernetes as "1.33"
}
