package countersign.rules.pod.volume_drivers_test

import data.countersign.lib.samples
import data.countersign.rules.pod.volume_drivers as rule
import rego.v1

_mounting(type, value) := samples.pod({"containers": [{"name": "web"}], "volumes": [{"name": "data", type: value}]})

test_drivers if {
	every type in ["flexVolume", "gitRepo"] {
		rule.deny == {{"msg": sprintf("volume data is a %s, which runs a program as root on the node", [type]), "path": sprintf("/spec/volumes/0/%s", [type])}} with input.object as _mounting(type, {})
	}
}

test_other_volumes if {
	rule.deny == set() with input.object as _mounting("nfs", {})
	rule.deny == set() with input.object as _mounting("flexVolume", null)
}
