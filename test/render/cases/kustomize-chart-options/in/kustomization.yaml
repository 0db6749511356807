sortOptions: {order: fifo}
helmGlobals: {chartHome: vendor}
helmCharts:
  - {name: web, releaseName: all, namespace: shop, includeCRDs: true, kubeVersion: 1.30.2, apiVersions: [shop.example/v1]}
  - {name: web, releaseName: no-hooks, skipHooks: true}
  - {name: web, nameTemplate: '{{ "No-Tests" | lower }}', skipTests: true}
configMapGenerator:
  - {name: first, literals: [a=b]}
