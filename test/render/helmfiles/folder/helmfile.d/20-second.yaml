releases:
  - { name: second, namespace: shop, chart: ../../chart }
