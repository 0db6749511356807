releases:
  - { name: forced, namespace: shop, chart: ./extra, forceNamespace: other }
  - name: added
    namespace: shop
    chart: ../chart
    dependencies:
      - { chart: ./extra, version: 1.0.0, alias: more }
      - { chart: ./extra, version: 1.0.0, alias: unused }
    values: [{ more: { size: large }, unused: { enabled: false } }]
