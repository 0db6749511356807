# The values of deploy/countersign.yaml: one replica with its ledger on a volume.
image:
  repository: registry.example/countersign
  digest: sha256:0000000000000000000000000000000000000000000000000000000000000000
parameters:
  images.registry:
    registries: [registry.example]
# The manifests of earlier versions deny, and an upgrade must not weaken a cluster.
warnOnly: false
