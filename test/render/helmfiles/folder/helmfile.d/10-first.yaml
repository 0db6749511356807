releases:
  - { name: first, namespace: shop, chart: ../../chart }
