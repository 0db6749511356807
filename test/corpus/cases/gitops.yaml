# Model-labelled. See ../README.md.
- places: &places {spec: spec, metadata: metadata}
  base: {apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {name: web, namespace: shop}, spec: {interval: 5m, url: 'https://git.example/shop/web', ref: {tag: v2.4.1}, verify: {secretRef: {name: keys}}}}
  cases:
    signed release: {}
    over SSH: {spec: {url: 'ssh://git@git.example/shop/web'}}
    over HTTP: {breaks: [delivery.flux-transport], spec: {url: 'http://git.example/shop/web'}}
    unsigned branch: {breaks: [delivery.flux-pin, delivery.flux-verification], spec: {verify: null, ref: {tag: null, branch: main}}}
    default branch: {breaks: [delivery.flux-pin], spec: {ref: null}}
    commit on a branch: {spec: {ref: {tag: null, branch: main, commit: «commit»}}}
    range beside a tag: {breaks: [delivery.flux-pin], spec: {ref: {semver: '>=2.0.0'}}}
    full name of a tag: {spec: {ref: {tag: null, name: refs/tags/v2.4.1}}}
    merge request: {breaks: [delivery.flux-pin], spec: {ref: {tag: null, name: refs/merge-requests/12/head}}}
    bootstrap: {metadata: {name: flux-system, namespace: flux-system}, spec: {ref: {tag: null, branch: main}}}
- places: *places
  base: {apiVersion: source.toolkit.fluxcd.io/v1, kind: OCIRepository, metadata: {name: web, namespace: shop}, spec: {interval: 5m, url: 'oci://registry.example/web', ref: {tag: 2.4.1}, verify: {provider: cosign}}}
  cases:
    signed artifact: {}
    latest artifact: {breaks: [delivery.flux-pin], spec: {ref: {tag: latest}}}
    digest beside latest: {spec: {ref: {tag: latest, digest: «digest»}}}
    insecure registry: {breaks: [delivery.flux-transport, delivery.flux-verification], spec: {insecure: true, verify: null}}
- places: {spec: spec, chart: spec.chart.spec}
  base: {apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: web, namespace: shop}, spec: {interval: 5m, serviceAccountName: deployer, chart: {spec: {chart: web, version: 2.4.1, sourceRef: {kind: HelmRepository, name: shop}}}}}
  cases:
    exact chart: {}
    release candidate: {chart: {version: v2.5.0-rc.1}}
    range of charts: {breaks: [delivery.chart-version], chart: {version: 2.x}}
    newest chart: {breaks: [delivery.chart-version], chart: {version: null}}
    chart in Git: {chart: {version: null, sourceRef: {kind: GitRepository}}}
    chart by reference: {spec: {chart: null, chartRef: {kind: OCIRepository, name: web}}}
    rights of Flux: {breaks: [delivery.flux-account], spec: {serviceAccountName: null}}
    remote cluster: {spec: {serviceAccountName: null, kubeConfig: {secretRef: {name: edge}}}}
- places: *places
  base: {apiVersion: notification.toolkit.fluxcd.io/v1, kind: Receiver, metadata: {name: web, namespace: shop}, spec: {type: gitlab, secretRef: {name: hook}, resources: [{kind: GitRepository, name: web}]}}
  cases:
    receiver for GitLab: {}
    receiver with HMAC: {spec: {type: generic-hmac}}
    generic receiver: {breaks: [delivery.flux-receiver], spec: {type: generic}}
- places: *places
  base:
    apiVersion: argoproj.io/v1alpha1
    kind: Application
    metadata: {name: web, namespace: argocd}
    spec: &application {project: shop, destination: {name: in-cluster, namespace: shop}, source: {repoURL: 'https://charts.example', chart: web, targetRevision: 2.4.1}}
  cases:
    application of a team: {}
    default project: {breaks: [delivery.argocd-project], spec: {project: default}}
    any chart version: {breaks: [delivery.chart-version], spec: {source: {targetRevision: '*'}}}
    folder in Git: {spec: {source: {chart: null, path: deploy, targetRevision: HEAD}}}
    several sources: {breaks: [delivery.chart-version], spec: {source: null, sources: [{repoURL: 'https://charts.example', chart: web, targetRevision: ^2.0.0}]}}
- places: {template: spec.template.spec}
  base: {apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, metadata: {name: web, namespace: argocd}, spec: {generators: [{clusters: {}}], template: {metadata: {name: '{{name}}'}, spec: *application}}}
  cases:
    set of a team: {}
    set in the default project: {breaks: [delivery.argocd-project], template: {project: default}}
- places: *places
  base: {apiVersion: argoproj.io/v1alpha1, kind: AppProject, metadata: {name: shop, namespace: argocd}, spec: {sourceRepos: ['https://git.example/shop/*'], destinations: [{name: in-cluster, namespace: shop-*}]}}
  cases:
    limited project: {}
    every repository: {breaks: [delivery.argocd-limits], spec: {sourceRepos: ['*']}}
    every namespace: {breaks: [delivery.argocd-limits], spec: {destinations: [{server: '*', namespace: '*'}]}}
    every kind: {breaks: [delivery.argocd-limits], spec: {clusterResourceWhitelist: [{group: '*', kind: '*'}]}}
    all kinds of its own group: {spec: {clusterResourceWhitelist: [{group: shop.example, kind: '*'}]}}
    creates namespaces: {spec: {clusterResourceWhitelist: [{group: '', kind: Namespace}]}}
- places: *places
  base: {apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: web, namespace: shop}, spec: {interval: 10m, path: ./deploy, prune: true, serviceAccountName: deployer, sourceRef: {kind: GitRepository, name: web}}}
  cases:
    tenant with an account: {}
    tenant without an account: {breaks: [delivery.flux-account], spec: {serviceAccountName: null}}
    bootstrap without an account: {metadata: {name: flux-system, namespace: flux-system}, spec: {serviceAccountName: null}}
- places: *places
  base: {apiVersion: source.toolkit.fluxcd.io/v1, kind: HelmRepository, metadata: {name: shop, namespace: shop}, spec: {interval: 1h, url: 'https://charts.example'}}
  cases:
    charts over HTTPS: {}
    charts in a registry: {spec: {type: oci, url: 'oci://registry.example/charts'}}
    charts over HTTP: {breaks: [delivery.flux-transport], spec: {url: 'http://charts.example'}}
    bucket without TLS: {breaks: [delivery.flux-transport], top: {kind: Bucket}, spec: {url: null, endpoint: minio.example, bucketName: shop, insecure: true}}
