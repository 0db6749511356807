replicas: 1
size: small
