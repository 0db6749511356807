apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: web, namespace: flux-system}
spec:
  interval: 1h
  prune: true
  sourceRef: {kind: GitRepository, name: flux-system}
  path: ./apps/web
  targetNamespace: shop
  components: [../../components/disk]
  patches:
    - target: {kind: HelmRelease}
      patch: '[{"op": "add", "path": "/spec/releaseName", "value": "web"}]'
  postBuild:
    substitute: {APP: web, REPLICAS: "3"}
