package countersign.rules.pod.sysctls_test

import data.countersign.lib.samples
import data.countersign.rules.pod.sysctls as rule
import rego.v1

test_safe if {
	rule.deny == set() with input.object as samples.secured({"sysctls": [{"name": "net.ipv4.tcp_syncookies", "value": "1"}, {"name": "net.ipv4.tcp_rmem", "value": "1"}]}, {})
}

test_by_version if {
	rule.deny == {{"msg": "the pod sets the sysctl net.ipv4.tcp_rmem", "path": "/spec/securityContext/sysctls/0"}} with input.object as samples.secured({"sysctls": [{"name": "net.ipv4.tcp_rmem", "value": "1"}]}, {}) with input.context.environment.kubernetes as "1.31"
}

test_others if {
	rule.deny == {{"msg": "the pod sets the sysctl kernel.msgmax", "path": "/spec/securityContext/sysctls/0"}} with input.object as samples.secured({"sysctls": [{"name": "kernel.msgmax", "value": "1"}]}, {})
}
