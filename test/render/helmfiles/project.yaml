apiVersion: countersign.dev/v1alpha1
kind: Project
environments:
  - { name: production, tier: production, namespaces: [production], packs: [{ name: baseline }] }
  - { name: staging, tier: staging, namespaces: [staging], packs: [{ name: baseline }] }
