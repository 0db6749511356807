# Values that switch on every feature of the chart.
image: {repository: registry.example/countersign, tag: 0.1.0, digest: 'sha256:0000000000000000000000000000000000000000000000000000000000000000'}
replicas: 3
postgres:
  url: postgres://countersign@db.example/ledger
  passwordSecret: {name: countersign-postgres}
warnOnly: false
refreshSeconds: 10
cluster: eu-1
exemptNamespaces: [platform]
judgeKinds: [LimitRange]
project: |
  apiVersion: countersign.dev/v1alpha1
  kind: Project
  unmapped: warn
  policies: [{path: policies}]
  inventory:
    kinds: [{apiVersion: networking.k8s.io/v1, kind: Ingress}]
  ledger: {directory: .countersign, onFailure: spool}
  environments:
    - name: production
      tier: production
      cluster: eu-1
      existing: warn
      namespaceSelector: {matchLabels: {tier: production}}
      packs: [{name: pss-baseline}]
    - name: listed
      tier: testing
      cluster: eu-1
      namespacesFrom: {configMap: {namespace: platform, name: tenants}}
      packs: [{name: pss-baseline}]
    - name: elsewhere
      tier: testing
      cluster: us-1
      namespacesFrom: {configMap: {namespace: abroad, name: tenants}}
      packs: [{name: pss-baseline}]
files:
  policies/names.rego: |
    package main

    deny contains "the name is reserved" if input.metadata.name in {"reserved", "denied-0"}
audit:
  everySeconds: 10
inventory:
  resources: [{apiGroups: [networking.k8s.io], resources: [ingresses]}]
metrics:
  tokenSecret: {name: countersign-metrics}
  serviceMonitor: {enabled: true, labels: {release: prometheus}}
  alerts: {enabled: true}
  dashboard: {enabled: true}
otel:
  OTEL_SERVICE_NAME: admission
  OTEL_TRACES_SAMPLER_ARG: 0.5
networkPolicy:
  from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  egress: [{ports: [{port: 443}, {port: 5432}]}]
tolerations: [{key: dedicated, operator: Exists}]
nodeSelector: {kubernetes.io/os: linux}
podLabels: {team: platform}
podAnnotations: {example.com/note: kept}
extraArgs: [--threads=1, --drain-delay=0]
