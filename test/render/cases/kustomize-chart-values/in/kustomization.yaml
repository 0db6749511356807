helmCharts:
  - name: web
  - {name: web, releaseName: file, valuesFile: own.yaml}
  - {name: web, releaseName: inline, valuesInline: {size: 12345678, kept: null, list: [3], map: {b: null}}}
  - {name: web, releaseName: override, valuesFile: own.yaml, valuesInline: {size: 3, map: {c: null, d: "no"}}}
  - {name: web, releaseName: merge, valuesFile: own.yaml, valuesMerge: merge, valuesInline: {size: 3, other: x}}
  - {name: web, releaseName: merge-defaults, valuesMerge: merge, valuesInline: {size: 3, other: x}}
  - {name: web, releaseName: replace, valuesFile: own.yaml, valuesMerge: replace, valuesInline: {other: x}}
  - {name: web, releaseName: more, valuesInline: {size: 3}, additionalValuesFiles: [own.yaml, more.yaml]}
