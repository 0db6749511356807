# The parameters that the labels assume.
images.age: {signers: &signers [{name: ci}], days: 30}
images.provenance:
  builds:
    - {images: [registry.example/shop], signers: *signers, builders: ['https://builder.example'], sources: ['https://github.com/shop/web'], refs: [refs/heads/main]}
images.registry: {registries: [registry.example, ghcr.io/shop, docker.io/library/redis]}
images.sbom: {signers: *signers}
images.signature: {signers: *signers}
images.vulnerabilities: {signers: *signers}
network.allowed-hosts: {hosts: ['*.shop.example']}
secrets.sops-recipients: {recipients: [age1cluster]}
