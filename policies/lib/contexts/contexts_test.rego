package countersign.lib.contexts_test

import data.countersign.lib.contexts
import data.countersign.lib.samples
import rego.v1

test_all if {
	contexts.all == {
		{"owner": "the pod", "path": "/spec/securityContext", "context": {"runAsUser": 1}},
		{"owner": "container \"web\"", "path": "/spec/containers/0/securityContext", "context": {"privileged": true}},
	} with input.object as samples.secured({"runAsUser": 1}, {"privileged": true})
	contexts.all == set() with input.object as samples.container({})
}

test_annotations if {
	pod := object.union(samples.container({}), {"metadata": {"annotations": {"a": "b"}}})
	contexts.annotations == {"/metadata/annotations": {"a": "b"}} with input.object as pod
	deployment := samples.deployment({"template": {"metadata": {"annotations": {"a": "b"}}, "spec": {"containers": [{"name": "web"}]}}})
	contexts.annotations == {"/spec/template/metadata/annotations": {"a": "b"}} with input.object as deployment
}

test_annotations_of_a_custom_kind if {
	object := {"apiVersion": "example.org/v1", "kind": "Fleet", "spec": {"parts": [{"metadata": {"annotations": {"a": "b"}}, "spec": {"containers": []}}]}}
	embedded := {"containers": [], "settings": [], "pods": [{"at": ["spec", "parts", 0, "spec"], "path": "/spec/parts/0/spec"}]}
	contexts.annotations == {"/spec/parts/0/metadata/annotations": {"a": "b"}} with input.object as object with input.embedded as embedded
}
