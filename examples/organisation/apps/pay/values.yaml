# A promotion follows the digest, so the image must have one.
image: registry.shop.example/pay:1.0@sha256:4f675fed8fd4763a87b0981acb0cf446b1a438233aef624f563844b97d5c7bf5
replicas: 1
