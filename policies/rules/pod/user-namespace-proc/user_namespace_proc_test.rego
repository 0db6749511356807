package countersign.rules.pod.user_namespace_proc_test

import data.countersign.lib.samples
import data.countersign.rules.pod.user_namespace_proc as rule
import rego.v1

_pod(host_users, mount) := samples.pod({"hostUsers": host_users, "containers": [{"name": "web", "securityContext": {"procMount": mount}}]})

test_unmasked if {
	rule.deny == {{"msg": "container \"web\" sets procMount to Unmasked in its user namespace", "path": "/spec/containers/0/securityContext/procMount"}} with input.object as _pod(false, "Unmasked")
}

test_others if {
	rule.deny == set() with input.object as _pod(false, "Default")
	rule.deny == set() with input.object as _pod(true, "Unmasked")
}
