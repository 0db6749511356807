package countersign.rules.scans.findings_test

import data.countersign.rules.scans.findings as rule
import rego.v1

_denied(status, list) := found if {
	found := rule.deny with input.file.content as {"scan": {"status": status}, "vulnerabilities": list} with input.parameters as {"ignored": ["CVE-2"]}
}

test_high if {
	_denied("success", [{"severity": "High", "identifiers": [{"value": "CVE-1"}], "location": {"file": "go.sum"}}]) == {{"msg": "the scan found \"CVE-1\" in \"go.sum\" (high)", "path": "/vulnerabilities/0"}}
}

test_low_or_ignored if {
	_denied("success", [{"severity": "Low"}, {"severity": "High", "identifiers": [{"value": "CVE-2"}]}]) == set()
}

test_failed_scan if {
	_denied("failure", []) == {{"msg": "the scan did not succeed", "path": "/scan/status"}}
}

test_no_list if {
	_denied("success", null) == {{"msg": "the report must have a list of vulnerabilities", "path": "/vulnerabilities"}}
}
