package countersign.rules.images.vulnerabilities_test

import data.countersign.lib.samples
import data.countersign.rules.images.vulnerabilities as rule
import rego.v1

_digest := "sha256:aaaa"

_images := [{"ref": "registry.example/web", "registry": "registry.example", "repository": "web", "digest": _digest, "container": "web", "path": "/spec/containers/0/image"}]

_signers := [{"name": "ci"}]

_claim(normalized) := {"subject": _digest, "known": true, "signer": {"kind": "key", "name": "ci"}, "normalized": normalized}

_parameters := {"signers": _signers}

test_proved if {
	rule.deny == set() with input.object as samples.container({}) with input.images as _images with input.parameters as _parameters with input.claims as [_claim({"kind": "vulnerabilities", "scannedAt": "2026-01-09T00:00:00Z", "scanner": {"name": "trivy"}, "vulnerabilities": [{"id": "CVE-1", "severity": "low"}]})] with input.context as {"time": "2026-01-10T00:00:00Z"}
}

test_not_proved if {
	finding := {"msg": "image \"registry.example/web\" has no recent scan that can be read", "path": "/spec/containers/0/image"}
	rule.deny == {finding} with input.object as samples.container({}) with input.images as _images with input.parameters as _parameters with input.claims as [] with input.context as {"time": "2026-01-10T00:00:00Z"}
	stranger := object.union(_claim({"kind": "vulnerabilities", "scannedAt": "2026-01-09T00:00:00Z", "scanner": {"name": "trivy"}, "vulnerabilities": [{"id": "CVE-1", "severity": "low"}]}), {"signer": {"name": "stranger"}})
	rule.deny == {finding} with input.object as samples.container({}) with input.images as _images with input.parameters as _parameters with input.claims as [stranger] with input.context as {"time": "2026-01-10T00:00:00Z"}
}

_scan := _claim({"kind": "vulnerabilities", "scannedAt": "2026-01-09T00:00:00Z", "scanner": {"name": "trivy"}, "vulnerabilities": [{"id": "CVE-1", "severity": "high", "package": "zlib"}]})

_said(status, product) := {"ids": ["CVE-1"], "status": status, "products": [product]}

_denied(statements, more) := found if {
	found := rule.deny with input as {"images": _images, "parameters": object.union(_parameters, more), "claims": [_scan, _claim({"kind": "vex", "statements": statements})], "context": {"time": "2026-01-10T00:00:00Z"}}
}

test_vex_clears if {
	_denied([_said("not_affected", {"image": "web", "packages": ["zlib"]})], {}) == set()
}

test_vex_of_another_signer if {
	_denied([_said("fixed", {})], {"vexSigners": [{"name": "security"}]}) == {{"msg": "image \"registry.example/web\" has old vulnerabilities: CVE-1", "path": "/spec/containers/0/image"}}
}

test_vex_of_another_image if {
	_denied([_said("fixed", {"digest": "sha256:bbbb"})], {}) == {{"msg": "image \"registry.example/web\" has old vulnerabilities: CVE-1", "path": "/spec/containers/0/image"}}
}

test_vex_without_times_disagrees if {
	_denied([_said("fixed", {}), _said("affected", {})], {}) == {{"msg": "image \"registry.example/web\" has old vulnerabilities: CVE-1", "path": "/spec/containers/0/image"}}
}
