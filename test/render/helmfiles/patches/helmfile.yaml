releases:
  - name: patched
    namespace: shop
    chart: ../chart
    strategicMergePatches:
      - { apiVersion: v1, kind: ConfigMap, metadata: { name: patched, namespace: shop }, data: { merged: "1" } }
    jsonPatches:
      - target: { version: v1, kind: ConfigMap, name: patched, namespace: shop }
        patch: [{ op: add, path: /data/added, value: "2" }]
    transformers:
      - apiVersion: builtin
        kind: LabelTransformer
        metadata: { name: team }
        labels: { team: shop }
        fieldSpecs: [{ path: metadata/labels, create: true }]
  - { name: overlay, namespace: shop, chart: ./overlay, values: [{ namePrefix: my- }] }
  - { name: plain, namespace: shop, chart: ./plain }
