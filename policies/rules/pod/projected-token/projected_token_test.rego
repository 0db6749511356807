package countersign.rules.pod.projected_token_test

import data.countersign.lib.samples
import data.countersign.rules.pod.projected_token as rule
import rego.v1

_with_token(token) := samples.pod({"containers": [{"name": "web"}], "volumes": [{"name": "token", "projected": {"sources": [{"configMap": {"name": "x"}}, {"serviceAccountToken": token}]}}]})

test_bound if {
	rule.deny == set() with input.object as _with_token({"path": "token", "audience": "vault", "expirationSeconds": 600})
	rule.deny == set() with input.object as samples.container({})
}

test_for_the_api_server if {
	rule.deny == {{"msg": "the token in volume token is valid for the API server", "path": "/spec/volumes/0/projected/sources/1/serviceAccountToken"}} with input.object as _with_token({"path": "token"})
}

test_long_lived if {
	rule.deny == {{"msg": "the token in volume token lasts 31536000 seconds", "path": "/spec/volumes/0/projected/sources/1/serviceAccountToken/expirationSeconds"}} with input.object as _with_token({"path": "token", "audience": "vault", "expirationSeconds": 31536000})
}

_mounting(name, seconds, settings) := samples.pod(object.union(settings, {
	"containers": [{"name": "web"}],
	"volumes": [{"name": name, "projected": {"sources": [{"serviceAccountToken": {"expirationSeconds": seconds}}]}}],
}))

test_the_volume_that_the_api_server_adds if {
	rule.deny == set() with input.object as _mounting("kube-api-access-x7k2p", 3607, {})
	count(rule.deny) == 1 with input.object as _mounting("kube-api-access-x7k2p", 3607, {"automountServiceAccountToken": false})
}

test_a_short_token_of_an_own_account if {
	rule.deny == set() with input.object as _mounting("token", 600, {"serviceAccountName": "operator"})
	count(rule.deny) == 1 with input.object as _mounting("token", 7200, {"serviceAccountName": "operator"})
	count(rule.deny) == 1 with input.object as _mounting("token", 600, {"serviceAccountName": "default"})
}
