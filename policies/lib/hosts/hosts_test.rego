package countersign.lib.hosts_test

import data.countersign.lib.hosts
import rego.v1

test_istio if {
	hosts.all == {{"host": "a.example", "path": "/spec/servers/0/hosts/0"}, {"host": "*", "path": "/spec/servers/0/hosts/1"}} with input.object as {"kind": "Gateway", "spec": {"servers": [{"hosts": ["*/a.example", "*"]}]}}
}

test_openshift if {
	hosts.all == {{"host": "a.example", "path": "/spec/host"}} with input.object as {"apiVersion": "route.openshift.io/v1", "kind": "Route", "spec": {"host": "a.example"}}
}
