# The name of all objects, including the ValidatingWebhookConfiguration.
name: countersign

# There is no published image: deploy/build-image.sh builds one. Set the repository, and a digest or a tag.
image:
  repository: ""
  digest: ""
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# true: no rule denies. Without a Project, the server only warns. A Project is accepted only if it is set to warn or to audit.
# Set this to false when the warnings show only what you want to deny.
warnOnly: true

# The text of your countersign.yaml: --set-file project=countersign.yaml. Without a Project, the pack "baseline" evaluates every namespace.
project: ""
# A Project that was signed and published, instead of "project". Nobody can then switch a check off by editing a ConfigMap.
signedProject:
  # oci://REGISTRY/REPOSITORY:TAG, with @sha256:… to pin one release.
  reference: ""
  # The public keys that may sign a release, as PEM. Required unless the reference has a digest.
  keys: []
  # The oldest release that a new pod accepts.
  minRelease: 0
  # The name that the release was signed with, if it was copied from another repository or tag.
  name: ""
  # The ConfigMaps that the Project names under namespacesFrom: [{namespace: platform, name: tenants}]
  namespaceLists: []
# The text of the files that the Project names, by their path from the Project file, such as policies/owner.rego or countersign.lock.
files: {}
# Set by countersign install: a digest of "project" and "files". The server reloads at once when it changes, and reports it in its Secret.
revision: ""
# Set by countersign install: the environments of a Project with include or minimums, which the chart cannot resolve itself.
environments: []
# The parameters of the rules of "baseline", by rule. Only without a Project, because a Project has its own.
parameters: {}
# The name of this cluster, if environments of the Project name a cluster.
cluster: ""
# How often the server loads Project, files, parameters and bundles again. It keeps the last good policies if the new ones are refused.
refreshSeconds: 60

# For record sources, a signed Project, bundles and attestations in registries.
registries:
  # A Secret of yours of the type kubernetes.io/dockerconfigjson.
  credentialsSecret: ""
  # The registries that may have a private address, such as registry.corp.example:5000.
  privateHosts: []
  # Other hosts that may receive the credentials to issue tokens, such as gitlab.com for registry.gitlab.com.
  tokenServices: []
  # The identity of the pods in a cloud, for its registries. The cloud must trust the chart's service account.
  # EKS Pod Identity needs no value here.
  workloadIdentity:
    # For ECR: the role that the pods assume.
    aws: {roleArn: ""}
    # For ACR: the application or managed identity with a federated credential.
    azure: {clientId: "", tenantId: ""}
    # For Artifact Registry. true: the pods ask the metadata server of GKE.
    gke: false

# The proxy for all outgoing requests. The API server, Services and metadata services are reached directly.
proxy:
  # HTTPS_PROXY and HTTP_PROXY, such as http://proxy.example:3128.
  url: ""
  # A Secret of yours with that URL, instead of "url", if it holds a password.
  urlSecret:
    name: ""
    key: url
  # Further entries of NO_PROXY, such as .corp.example or 10.0.0.0/8.
  noProxy: []

# Namespaces that the webhook never evaluates, besides kube-system and its own.
exemptNamespaces: []
# Namespaces that a cluster needs before the webhook can start: those of its database, the pod network, the storage driver and Flux.
# The webhook never blocks them, and the audit evaluates their objects. With a Project, each of them needs an environment.
bootstrapNamespaces: []
# Kinds that the webhook evaluates besides the usual ones and those that the policies name, as KIND.GROUP.
judgeKinds: []

# Further names in the certificate of the server, such as an address that you route to its Service.
hosts: []

# The server listens on IPv6 and IPv4. Its Services get each family that the cluster has; SingleStack gives them only the first.
ipFamilyPolicy: PreferDualStack

# More than one replica requires postgres.url.
replicas: 1

postgres:
  # The database of the ledger, without a password: postgres://countersign@db.example/ledger?sslmode=verify-full
  url: ""
  # A Secret of yours in the namespace of the release.
  passwordSecret:
    name: ""
    key: password

# true: the CA and the keys are in a Secret, which the server fills. With postgres.url they always are.
keysInSecret: false

# Each replica has a volume for its inputs for replay and its spool. Without postgres.url, the volume also holds the ledger.
# Kubernetes does not let you change these values after the installation.
persistence:
  enabled: true
  size: 10Gi
  storageClass: ""

audit:
  # How often one replica evaluates the objects that are already in the cluster. 0 switches the audit off.
  everySeconds: 300
  # Resources that the audit leaves out and gets no right to read, such as configmaps.
  without: []

inventory:
  # The resources of the kinds that the Project lists under "inventory". The server gets the right to list and watch them.
  # Example: [{apiGroups: [networking.k8s.io], resources: [ingresses]}]
  resources: []

owners:
  # The resources of the kinds that the Project names as "owner" under "derived", and of custom kinds that are scaled under a rule
  # about replicas. The server gets the right to read single objects.
  # Example: [{apiGroups: [cert-manager.io], resources: [certificates]}]
  resources: []

# The server reads the objects of protected environments back, to confirm approved sets and to find drift. It never reads Secrets.
# The chart grants that for built-in kinds, in the protected namespaces that it finds in "project". countersign doctor names missing rights.
readBack:
  # Further protected namespaces: those of a signed Project or of namespacesFrom. With Argo CD or helm template, also those of patterns
  # and label selectors.
  namespaces: []
  # true: the server may read in every namespace. Use this if protected namespaces come and go.
  allNamespaces: false
  # The custom resources that approved sets name. Example: [{apiGroups: [monitoring.coreos.com], resources: ["*"]}]
  resources: []
  # The same for custom resources without a namespace. Name each resource, because these rights hold in the whole cluster.
  # Example: [{apiGroups: [cert-manager.io], resources: [clusterissuers]}]
  clusterResources: []

# Makes /v1/admit require the client certificate of the API server. Configure the API server first, or every change is refused.
clientCa:
  # A ConfigMap of yours with the CAs (PEM) that sign this certificate. The server notices a change of its content.
  configMap: ""
  key: ca.crt
  # The common names that the certificate may have. Empty: every client certificate of these CAs counts.
  names: []

# The web UI, and the API behind it.
ui:
  enabled: false
  # The address in browsers, such as https://countersign.example.com. It requires "login" in the Project.
  # Empty: the web UI answers only inside the pod, for kubectl port-forward.
  url: ""
  port: 8080
  # true: the pods serve plain HTTP, and the Ingress or another proxy ends TLS.
  behindProxy: false
  # A Secret of yours of the type kubernetes.io/tls. Empty: the pods use the certificate of the webhook.
  tlsSecret: ""
  # A Secret of yours with at least 32 random characters. With it, sessions work on every replica and after a restart.
  sessionSecret:
    name: ""
    key: secret
  # A Secret of yours with the client secret, if the login provider requires one.
  loginSecret:
    name: ""
    key: client-secret
  # A ConfigMap of yours with the CA of the login provider, if that is a private one. The server then trusts this CA for all its requests.
  loginCa:
    name: ""
    key: ca.crt
  # true: the server may read the logs of all pods. It shows a log only to people whom the cluster's RBAC allows to read it.
  logs: false
  # The peers that may reach the web UI, such as your ingress controller. Empty: everybody.
  from: []
  service:
    type: ClusterIP
    annotations: {}
  ingress:
    enabled: false
    className: ""
    # A Secret of yours with the certificate of the Ingress. Empty: the default of its controller.
    tlsSecret: ""
    annotations: {}

metrics:
  # A Secret of yours with the bearer token for /metrics. Without a token, /metrics answers only inside the pod.
  tokenSecret:
    name: ""
    key: token
  # Requires the Prometheus Operator and metrics.tokenSecret.name.
  serviceMonitor:
    enabled: false
    interval: 30s
    labels: {}
    # Replaces the default, which verifies the server with the CA in the Secret of keysInSecret.
    tlsConfig: {}
  # A PrometheusRule with the alerts of files/alerts.yaml.
  alerts:
    enabled: false
    labels: {}
    # The names of alerts to leave out.
    without: []
  # A ConfigMap with files/dashboard.json, for Grafana's sidecar.
  dashboard:
    enabled: false
    labels: {grafana_dashboard: "1"}

# OpenTelemetry's standard variables, such as OTEL_EXPORTER_OTLP_ENDPOINT. Pass secret ones with extraEnv.
otel: {}

variables:
  # An existing Secret whose keys become variables of the server: COUNTERSIGN_NOTIFY_… and COUNTERSIGN_PROMETHEUS_….
  # The pods start without it, and read it only when they start.
  secret: ""

networkPolicy:
  enabled: true
  # The peers that may reach the port: your API servers, Prometheus, and jobs that use check --server. Empty: everybody.
  from: []
  # Rules for outgoing traffic, to which the chart adds DNS. They must include the API server, and what the Project names:
  # receivers of notifications, Prometheus, and the servers of earlier environments. Empty: everything is allowed.
  egress: []

podDisruptionBudget:
  enabled: true

priorityClass:
  # The name of an existing PriorityClass. Empty: the chart creates one with this value.
  existing: ""
  value: 1000000000

# The replicas spread over the values of these node labels.
topologySpread:
  keys: [kubernetes.io/hostname, topology.kubernetes.io/zone]
  whenUnsatisfiable: ScheduleAnyway

# A protected environment requires a memory limit of at least 768Mi: preparing an approved set takes about 200 MB for a moment.
resources:
  requests: {cpu: 250m, memory: 384Mi}
  limits: {cpu: "2", memory: 1Gi}

# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

nodeSelector: {}
tolerations: []
affinity: {}
podLabels: {}
podAnnotations: {}
serviceAccountAnnotations: {}

# Further flags of countersign serve, variables and volumes: for a key in a KMS or a folder of record sources, for example.
extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
