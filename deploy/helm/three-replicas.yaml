# The values of deploy/countersign-postgres.yaml: three replicas with one ledger in PostgreSQL.
image:
  repository: registry.example/countersign
  digest: sha256:0000000000000000000000000000000000000000000000000000000000000000
parameters:
  images.registry:
    registries: [registry.example]
replicas: 3
postgres:
  url: postgres://countersign@db.example/ledger?sslmode=verify-full
  passwordSecret:
    name: countersign-postgres
