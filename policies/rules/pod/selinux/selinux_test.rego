package countersign.rules.pod.selinux_test

import data.countersign.lib.samples
import data.countersign.rules.pod.selinux as rule
import rego.v1

test_types_of_containers if {
	every type in ["", "container_t", "container_init_t", "container_kvm_t", "container_engine_t"] {
		rule.deny == set() with input.object as samples.secured({"seLinuxOptions": {"type": type, "level": "s0:c1"}}, {})
	}
}

test_older_versions_know_fewer_types if {
	rule.deny == {{"msg": "the pod sets the SELinux type container_engine_t", "path": "/spec/securityContext/seLinuxOptions/type"}} with input.object as samples.secured({"seLinuxOptions": {"type": "container_engine_t"}}, {}) with input.context.environment.kubernetes as "1.30"
}

test_others if {
	rule.deny == {{"msg": "container \"web\" sets the SELinux type spc_t", "path": "/spec/containers/0/securityContext/seLinuxOptions/type"}} with input.object as samples.secured({}, {"seLinuxOptions": {"type": "spc_t"}})
	rule.deny == {{"msg": "the pod sets the SELinux user unconfined_u", "path": "/spec/securityContext/seLinuxOptions/user"}} with input.object as samples.secured({"seLinuxOptions": {"user": "unconfined_u"}}, {})
}
