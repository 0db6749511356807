apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: shop, namespace: argocd}
spec:
  template:
    metadata: {name: 'web-{{site}}'}
    spec:
      project: shop
      destination: {name: in-cluster, namespace: shop}
      source:
        repoURL: https://git.example/shop/deploy.git
        path: web
        helm: {valueFiles: ['../sites/{{site}}.yaml']}
  generators:
    - list: {elements: [{site: north}, {site: south}]}
    - pullRequest: {github: {owner: shop, repo: web}}
