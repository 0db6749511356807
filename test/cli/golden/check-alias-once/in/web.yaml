apiVersion: v1
kind: Pod
metadata:
  name: web
  labels:
    team: shop
    team: shop
spec:
  initContainers:
    - &web
      name: web
      image: web:1.0.0
      securityContext: {privileged: true}
  containers:
    - *web
