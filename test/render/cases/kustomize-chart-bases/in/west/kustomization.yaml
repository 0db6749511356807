namespace: west
resources: [../base]
components: [../extra]
configMapGenerator:
  - {name: web, namespace: west, behavior: merge, literals: [size=2]}
