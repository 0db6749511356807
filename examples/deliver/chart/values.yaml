image: registry.shop.example/web@sha256:6a5fd2ac2b1b2d2b5f2f6b0b4f3a2c6f0a7f3d3f9b3a2e1c5d4b3a291807f6e5
replicas: 2
greeting: Hello
# With a text here, the chart has a second ConfigMap.
banner: Sale
