apiVersion: countersign.dev/v1alpha1
kind: Project
environments:
  - name: production
    tier: production
    namespaces: [shop]
    enforce: { mode: warn, denyFrom: "2099-02-01" }
    existing: warn
    failOn: high
    packs:
      - name: baseline
        version: 2
        parameters:
          images.registry: { registries: [registry.shop.example] }
unmapped: warn
