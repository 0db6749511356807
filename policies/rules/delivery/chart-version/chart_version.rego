# METADATA
# scope: package
# title: "Charts have an exact version"
# description: "Each chart of a HelmRelease or an Argo CD Application names one version, not a range."
# custom:
#   severity: medium
#   controls: [iso27001:A.8.19, nist-800-53:CM-2]
#   evidence_from: [HelmRelease, Application]
#   remedy: "name the exact version, and let a bot such as Renovate propose updates"
package countersign.rules.delivery.chart_version

import rego.v1

deny contains {"msg": sprintf("chart %v may be another version tomorrow", [chart.name]), "path": chart.path} if {
	some chart in _charts
	not regex.match("^v?[0-9]+[.][0-9]+[.][0-9]+([-+][0-9A-Za-z.+-]+)?$", chart.version)
}

_charts contains {"name": spec.chart, "version": _text(object.get(spec, "version", "*")), "path": "/spec/chart/spec"} if {
	input.object.kind == "HelmRelease"
	spec := input.object.spec.chart.spec
	spec != null

	# A chart in a Git repository has the version of its commit.
	object.get(spec, ["sourceRef", "kind"], "HelmRepository") == "HelmRepository"
}

_charts contains {"name": source.chart, "version": _text(object.get(source, "targetRevision", "*")), "path": place} if {
	input.object.kind == "Application"
	some place, source in _sources
	source.chart
}

_sources["/spec/source"] := input.object.spec.source

_sources[sprintf("/spec/sources/%d", [i])] := source if some i, source in input.object.spec.sources

_text(version) := version if is_string(version)

_text(version) := sprintf("%v", [version]) if not is_string(version)
