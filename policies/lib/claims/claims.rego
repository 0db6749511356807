# METADATA
# scope: package
# title: Claims
# description: Functions to query verified claims about an image by its digest (`sha256:…`). Each takes a list of accepted signers, and ignores the claims of others.
package countersign.lib.claims

import rego.v1

# The digest of an image, or an empty text if it has none, for which no claims exist. Rules should use this function: with `image.digest`,
# the line `not claims.built(image.digest, …)` would be undefined for an image without a digest, so the rule would not deny it.
digest(image) := image.digest if is_string(image.digest)

digest(image) := "" if not is_string(object.get(image, "digest", null))

# The claims about a subject, of one kind (`provenance`, `verification`, `sbom`, …), by one of these signers. The input only has
# `known: true` for claims that the engine has verified, and whose type it knows.
#
# signers: a list of {"name"} | {"issuer", "identity"} | {"issuer", "identityGlob"} | {"keyId"}; an empty list accepts nobody. A signer may
# also have a member "build". Its values must equal those in the signer's certificate, such as {"sourceRepositoryRef": "refs/heads/main"}.
signed(subject, kind, signers) := {claim |
	some claim in input.claims
	claim.subject == subject
	claim.known == true
	claim.normalized.kind == kind
	_is_signed(claim.signer, signers)
}

_is_signed(signer, signers) if {
	some wanted in signers
	_matches(signer, wanted)
}

_is_signed(signer, signers) if {
	some wanted in signers
	is_object(wanted)
	_is_built(signer, wanted.build)
	_matches(signer, object.remove(wanted, ["build"]))
}

# Whether the build data in the signer's certificate, which come from the forge, match all expected values. An empty `build` never matches.
_is_built(signer, build) if {
	is_object(build)
	count(build) > 0
	every member, value in build {
		is_string(value)
		value != ""
		signer.build[member] == value
	}
}

# A signer must have exactly these members. So a misspelt member matches nothing, instead of removing a condition.
_matches(signer, {"name": name}) if {
	name != ""
	signer.name == name
}

_matches(signer, {"issuer": issuer, "identity": identity}) if {
	signer.kind == "keyless"
	issuer != ""
	identity != ""
	signer.issuer == issuer
	signer.identity == identity
}

_matches(signer, {"issuer": issuer, "identityGlob": pattern}) if {
	signer.kind == "keyless"
	issuer != ""
	signer.issuer == issuer
	_is_anchored(pattern)
	glob.match(pattern, ["/"], signer.identity)
}

_matches(signer, {"keyId": id}) if {
	signer.kind == "key"
	id != ""
	signer.keyId == id
}

# A pattern may have no wildcard in its host and first path segment: `https://github.com/shop/*/.github/workflows/release.yml@refs/tags/v*`.
_is_anchored(pattern) if {
	parts := split(pattern, "/")
	count(parts) > 4
	parts[0] == "https:"
	parts[1] == ""
	every part in array.slice(parts, 2, 4) {
		regex.match(`^[A-Za-z0-9][A-Za-z0-9._:-]*$`, part)
	}
	regex.match(`^[A-Za-z0-9._:/@+*-]+$`, pattern)
	not contains(pattern, "**")
}

# Whether a provenance names one of these builders, by the complete `builder.id`.
built_by(subject, signers, builders) if count(_built_by(subject, signers, builders)) > 0

_built_by(subject, signers, builders) := {claim |
	some claim in signed(subject, "provenance", signers)
	claim.normalized.builder in _texts(builders)
}

# Whether a provenance names one of these repositories as the source: `https://github.com/shop/web`, without `git+` and `.git`.
from_source(subject, signers, sources) if count(_from_source(subject, signers, sources)) > 0

_from_source(subject, signers, sources) := {claim |
	some claim in signed(subject, "provenance", signers)
	claim.normalized.source.uri in _texts(sources)
}

# Whether a provenance is for a build on one of these refs, which should be protected in the forge. Each is a complete ref or a pattern
# (`refs/heads/main`, `refs/tags/v*`). Variables that the build reports itself are ignored, since the build could set them.
on_protected_ref(subject, signers, refs) if count(_on_protected_ref(subject, signers, refs)) > 0

_on_protected_ref(subject, signers, refs) := {claim |
	some claim in signed(subject, "provenance", signers)
	_is_protected(claim, refs)
}

_is_protected(claim, refs) if {
	some pattern in refs
	regex.match(`^refs/(heads|tags)/[A-Za-z0-9._/@+*-]+$`, pattern)
	not contains(pattern, "**")
	glob.match(pattern, ["/"], ref(claim))
}

# The complete ref that was built. It comes from the provenance, or else from the identity in the signer's certificate. That identity must
# be in the source repository: `https://gitlab.com/shop/web//.gitlab-ci.yml@refs/heads/main` for `https://gitlab.com/shop/web`.
ref(claim) := claim.normalized.source.ref

ref(claim) := concat("", ["refs/", parts[1]]) if {
	not claim.normalized.source.ref
	claim.signer.kind == "keyless"
	startswith(claim.signer.identity, concat("", [claim.normalized.source.uri, "//"]))
	parts := split(claim.signer.identity, "@refs/")
	count(parts) == 2
}

# Whether a single provenance meets all conditions. `expected` has the lists signers, builders, sources and refs, as described above.
# Separate checks could accept the builder of one provenance and the source of another.
built(subject, expected) if {
	builders := _built_by(subject, expected.signers, expected.builders)
	sources := _from_source(subject, expected.signers, expected.sources)
	refs := _on_protected_ref(subject, expected.signers, expected.refs)
	count((builders & sources) & refs) > 0
}

# The highest SLSA build level in a passed verification summary of one of these verifiers (complete `verifier.id`); 0 if there is none.
build_level(subject, signers, verifiers) := max({0} | {level |
	some claim in signed(subject, "verification", signers)
	claim.normalized.passed == true
	claim.normalized.verifier in _texts(verifiers)
	level := claim.normalized.buildLevel
})

at_build_level(subject, signers, verifiers, level) if {
	level > 0
	build_level(subject, signers, verifiers) >= level
}

# The highest SLSA build level of the builders that the provenance names; 0 if there is none. `levels` maps builders to their levels:
# {"<builder.id>": level}. Provenance does not contain a level, since the level depends on the builder.
builder_level(subject, signers, levels) := max({0} | {level |
	some claim in signed(subject, "provenance", signers)
	level := levels[claim.normalized.builder]
	is_number(level)
})

# Whether a passed verification summary of one of these verifiers has this level or property: `SLSA_SOURCE_LEVEL_3`, `SHOP_REVIEWED`.
has_property(subject, signers, verifiers, property) if {
	property != ""
	some claim in signed(subject, "verification", signers)
	claim.normalized.passed == true
	claim.normalized.verifier in _texts(verifiers)
	property in claim.normalized.levels
}

# Whether there is a vulnerability scan that is at most `days` days old.
scanned_within(subject, signers, days) if count(_scans(subject, signers, days)) > 0

_scans(subject, signers, days) := {claim |
	some claim in signed(subject, "vulnerabilities", signers)
	age := _age_ns(_scanned_at(claim))
	age >= 0 - _skew_ns
	age <= days * _day_ns
}

# The time of a scan: the time in the scan or the proven time of its signature, whichever is earlier.
_scanned_at(claim) := min({time.parse_rfc3339_ns(text) |
	some text in [claim.normalized.scannedAt, object.get(claim, "at", claim.normalized.scannedAt)]
})

_day_ns := ((24 * 60) * 60) * 1000000000

# Clocks may differ by five minutes. A time that is further in the future is not accepted.
_skew_ns := (5 * 60) * 1000000000

_age_ns(then) := time.parse_rfc3339_ns(input.context.time) - then

# Whether the image was scanned in the last `scan_days` days, and the newest scan of each scanner has no critical vulnerability that was
# published more than `days` days ago. A vulnerability without a date counts as old.
no_critical_older_than(subject, signers, days, scan_days) if {
	no_vulnerability(subject, signers, {"severities": ["critical"], "days": days, "scanDays": scan_days})
}

# The same for any severities (`critical`, `high`, `medium`, `low`, `negligible`, `unknown`). If the engine cannot read the result of a
# scan, the scan has no list of vulnerabilities. It then does not count as a scan without vulnerabilities.
no_vulnerability(subject, signers, limits) if {
	scans := _newest(_scans(subject, signers, limits.scanDays))
	count(scans) > 0
	count(limits.severities) > 0
	is_number(limits.days)
	every scan in scans {
		is_array(scan.normalized.vulnerabilities)
		count(_old(scan, limits)) == 0
	}
}

# Whether there are scans of the last `days` days, and the engine could read the newest one of each scanner.
has_readable_scan(subject, signers, days) if {
	scans := _newest(_scans(subject, signers, days))
	count(scans) > 0
	every scan in scans { is_array(scan.normalized.vulnerabilities) }
}

# The vulnerabilities that violate these limits, for a message: {"id", "severity", "package", …}.
vulnerabilities(subject, signers, limits) := {found |
	some scan in _newest(_scans(subject, signers, limits.scanDays))
	some found in _old(scan, limits)
}

_newest(scans) := {scan |
	some scan in scans
	mine := _scanned_at(scan)
	every other in scans {
		_is_at_most(other, scan, mine)
	}
}

_is_at_most(other, scan, _) if other.normalized.scanner.name != scan.normalized.scanner.name

_is_at_most(other, _, mine) if _scanned_at(other) <= mine

_old(scan, limits) := {found |
	some found in scan.normalized.vulnerabilities
	found.severity in limits.severities
	not _is_recent(found, limits.days)
}

_is_recent(found, days) if {
	age := _age_ns(time.parse_rfc3339_ns(found.publishedAt))
	age >= 0 - _skew_ns
	age <= days * _day_ns
}

# Whether there is a software bill of materials with at least one package.
has_sbom(subject, signers) if {
	some claim in signed(subject, "sbom", signers)
	count(claim.normalized.packages) > 0
}

# Whether one of these signers signed the image itself, as cosign does. Such a signature says nothing about how the image was built.
is_signed(subject, signers) if count(signed(subject, "signature", signers)) > 0

# Whether there are test results by these signers, and all of them passed.
tests_passed(subject, signers) if {
	results := {claim.normalized.result | some claim in signed(subject, "test-result", signers)}
	results == {"passed"}
}

# The non-empty texts in a list. Other members are ignored, so that they match nothing.
_texts(list) := {text |
	some text in list
	is_string(text)
	text != ""
}
