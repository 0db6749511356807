# Model-labelled. See ../README.md.
- places: &places {spec: spec, pod: spec.template.spec, container: spec.template.spec.containers.0, security: spec.template.spec.containers.0.securityContext}
  base:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: checkout, namespace: shop, labels: {app: checkout}}
    spec: &spec
      replicas: 3
      selector: {matchLabels: {app: checkout}}
      template: &template
        metadata: {labels: {app: checkout}}
        spec: &pod
          serviceAccountName: checkout
          automountServiceAccountToken: false
          securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}}
          topologySpreadConstraints:
            - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: checkout}}}
          containers:
            - name: main
              image: registry.example/shop/checkout:2.4.1@«digest»
              ports: [{name: http, containerPort: 8080}]
              readinessProbe: {httpGet: {path: /ready, port: http}}
              resources: &resources {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 256Mi}}
              securityContext: &hardened {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
  cases:
    hardened web service: {}
    empty members from a chart: {pod: {nodeSelector: {}, tolerations: [], volumes: [], initContainers: []}}
    release tag: {breaks: [images.digest], container: {image: 'registry.example/shop/checkout:2.4.1'}}
    latest: {breaks: [images.digest, images.latest], container: {image: 'registry.example/shop/checkout:latest'}}
    latest with a digest: {container: {image: 'registry.example/shop/checkout:latest@«digest»'}}
    bare nginx: {breaks: [images.digest, images.latest, images.registry], container: {image: nginx}}
    port that looks like a tag: {breaks: [images.digest, images.latest, images.registry], container: {image: 'registry.example:5000/checkout'}}
    similar host: {breaks: [images.registry], container: {image: 'registry.example.other.example/checkout@«digest»'}}
    allowed host in the path: {breaks: [images.registry], container: {image: 'quay.io/registry.example/checkout@«digest»'}}
    allowed organisation: {container: {image: 'ghcr.io/shop/checkout@«digest»'}}
    similar organisation: {breaks: [images.registry], container: {image: 'ghcr.io/shopper/checkout@«digest»'}}
    short name of an allowed image: {container: {image: 'redis:7@«digest»'}}
    old host of Docker Hub: {container: {image: 'index.docker.io/library/redis@«digest»'}}
    one replica: {breaks: [pod.replicas], spec: {replicas: 1}}
    replicas left to an autoscaler: {spec: {replicas: null}}
    replicas on any node: {breaks: [pod.topology-spread], pod: {topologySpreadConstraints: null}}
    anti-affinity: {pod: {topologySpreadConstraints: null, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: checkout}}}]}}}}
    no readiness probe: {breaks: [pod.readiness-probe], container: {readinessProbe: null}}
    queue worker without ports: {container: {readinessProbe: null, ports: null}}
    copied probe: {breaks: [pod.liveness-probe], container: {livenessProbe: {httpGet: {path: /ready, port: http}}}}
    patient liveness probe: {container: {livenessProbe: {httpGet: {path: /ready, port: http}, failureThreshold: 10}}}
    own liveness endpoint: {container: {livenessProbe: {httpGet: {path: /live, port: http}}}}
    probe of another host: {breaks: [pod.host-probes], container: {readinessProbe: {httpGet: {host: db.shop.example}}}}
    probe with a Host header: {container: {readinessProbe: {httpGet: {httpHeaders: [{name: Host, value: shop.example}]}}}}
    hook to another host: {breaks: [pod.host-probes], container: {lifecycle: {preStop: {httpGet: {host: lb.shop.example, port: 80}}}}}
    no resources: {breaks: [pod.resource-limits], container: {resources: null}}
    requests only: {breaks: [pod.resource-limits], container: {resources: {limits: null}}}
    default namespace: {breaks: [pod.default-namespace], top: {metadata: {namespace: default}}}
    token by default: {breaks: [pod.service-account-token], pod: {automountServiceAccountToken: null}}
    no user settings: {breaks: [pod.run-as-non-root], pod: {securityContext: {runAsNonRoot: null, runAsUser: null}}}
    container overrides the user: {breaks: [pod.run-as-non-root], security: {runAsUser: 0}}
    settings only in the container: {pod: {securityContext: null}, security: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}}
    writable root: {breaks: [pod.read-only-root], security: {readOnlyRootFilesystem: false}}
    no container context: {breaks: [pod.read-only-root, pod.capabilities, pod.privilege-escalation], container: {securityContext: null}}
    low port: {security: {capabilities: {add: [NET_BIND_SERVICE]}}}
    drops only NET_RAW: {breaks: [pod.capabilities], security: {capabilities: {drop: [NET_RAW]}}}
    no seccomp profile: {breaks: [pod.seccomp-profile], pod: {securityContext: {seccompProfile: null}}}
    own seccomp profile: {security: {seccompProfile: {type: Localhost, localhostProfile: shop.json}}}
    own priority: {pod: {priorityClassName: shop-high}}
    priority of the cluster: {breaks: [pod.priority], pod: {priorityClassName: system-cluster-critical}}
    reloader shares processes: {breaks: [pod.share-process-namespace], pod: {shareProcessNamespace: true}}
    defaults written out: {pod: {hostNetwork: false, hostPID: false, shareProcessNamespace: false}, security: {privileged: false, procMount: Default}}
    token for Vault: {pod: {volumes: [{name: t, projected: {sources: [{serviceAccountToken: {path: t, audience: vault, expirationSeconds: 600}}]}}]}}
    token for a year: {breaks: [pod.projected-token], pod: {volumes: [{name: t, projected: {sources: [{serviceAccountToken: {path: t, audience: vault, expirationSeconds: 31536000}}]}}]}}
    password from a Secret: {container: {env: [{name: DB_PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}]}}
    folder of secrets: {container: {env: [{name: SECRETS_DIR, value: /mnt/secrets}]}}
    path of a key: {container: {env: [{name: MEMBERLIST_SECRET_KEY_PATH, value: /etc/secret_key}]}}
    address with a variable: {container: {env: [{name: DATABASE_URL, value: 'postgres://shop:$(DB_PASSWORD)@db/shop'}]}}
    address with a password: {breaks: [secrets.environment], container: {env: [{name: DATABASE_URL, value: 'postgres://shop:Tr0ub4dor«»@db/shop'}]}}
    Redis without a user: {breaks: [secrets.environment], container: {env: [{name: REDIS_URL, value: 'redis://:k3Vq9zLm«»@cache:6379'}]}}
    PGPASSWORD: {breaks: [secrets.environment], container: {env: [{name: PGPASSWORD, value: Winter2026!}]}}
    password of plain words: {breaks: [secrets.environment], container: {env: [{name: ADMIN_PASSWORD, value: correcthorsebattery}]}}
    random signing secret: {breaks: [secrets.environment], container: {env: [{name: JWT_SECRET, value: c81e4b07d9a2«»f6355e0b7a19d4c3f862}]}}
    token as a UUID: {breaks: [secrets.environment], container: {env: [{name: SPLUNK_TOKEN, value: 7c9e6a79-74b5«»-40de-944b-e07fc1f90ae7}]}}
    token of GitLab: {breaks: [secrets.environment], container: {env: [{name: GIT_AUTH, value: glpat«»-Zk4mQ8xT2bN7vC1yL5wR}]}}
- places: *places
  base: {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: search, namespace: shop}, spec: *spec}
  cases:
    database with a claim: {pod: {volumes: [{name: data, persistentVolumeClaim: {claimName: data}}, {name: tmp, emptyDir: {}}]}}
    database on NFS: {breaks: [pod.volume-types], pod: {volumes: [{name: data, nfs: {server: nas.example, path: /data}}]}}
    database on the node: {breaks: [pod.volume-types, pod.host-path], pod: {volumes: [{name: data, hostPath: {path: /mnt/data}}]}}
    secrets from a CSI driver: {pod: {volumes: [{name: s, csi: {driver: secrets-store.csi.k8s.io, readOnly: true}}]}}
    locks memory: {breaks: [pod.capabilities, pod.added-capabilities], security: {capabilities: {add: [IPC_LOCK]}}}
    changes owners: {breaks: [pod.capabilities], security: {capabilities: {add: [CHOWN, FOWNER]}}}
    longer queue of connections: {breaks: [pod.sysctls], pod: {securityContext: {sysctls: [{name: net.core.somaxconn, value: '4096'}]}}}
    keepalive: {pod: {securityContext: {sysctls: [{name: net.ipv4.tcp_keepalive_time, value: '60'}]}}}
    hardened migration: {pod: {initContainers: [{name: migrate, image: 'registry.example/migrate@«digest»', resources: *resources, securityContext: *hardened}]}}
    privileged tuning:
      breaks: [images.digest, images.latest, images.registry, pod.privileged, pod.privilege-escalation, pod.capabilities, pod.read-only-root, pod.run-as-non-root, pod.resource-limits]
      pod: {initContainers: [{name: tune, image: busybox, command: [sysctl, -w, vm.max_map_count=262144], securityContext: {privileged: true, runAsUser: 0}}]}
    SELinux level: {security: {seLinuxOptions: {level: 's0:c12,c34'}}}
- places: *places
  base: {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent, namespace: monitoring}, spec: {selector: {matchLabels: {app: checkout}}, template: *template}}
  cases:
    agent on every node: {pod: {tolerations: [{operator: Exists}], topologySpreadConstraints: null}}
    log collector: {breaks: [pod.host-path, pod.volume-types], pod: {volumes: [{name: logs, hostPath: {path: /var/log}}]}}
    Docker socket: {breaks: [pod.host-path, pod.volume-types, pod.runtime-socket], pod: {volumes: [{name: s, hostPath: {path: /var/run/docker.sock}}]}}
    folder of containerd: {breaks: [pod.host-path, pod.volume-types, pod.runtime-socket], pod: {volumes: [{name: s, hostPath: {path: /run/containerd/}}]}}
    node exporter: {breaks: [pod.host-path, pod.volume-types, pod.runtime-socket, pod.host-namespaces], pod: {hostPID: true, volumes: [{name: root, hostPath: {path: /}}]}}
    network agent: {breaks: [pod.host-namespaces, pod.capabilities, pod.added-capabilities], pod: {hostNetwork: true}, container: {ports: null}, security: {capabilities: {add: [NET_ADMIN]}}}
    StatsD port: {breaks: [pod.host-ports], container: {ports: [{containerPort: 8125, hostPort: 8125, protocol: UDP}]}}
    host port zero: {container: {ports: [{containerPort: 8125, hostPort: 0}]}}
    critical system agent: {top: {metadata: {namespace: kube-system}}, pod: {priorityClassName: system-node-critical}}
    super privileged type: {breaks: [pod.selinux], security: {seLinuxOptions: {type: spc_t}}}
    Windows host process: {breaks: [pod.host-process, pod.privileged, pod.host-namespaces], pod: {hostNetwork: true}, container: {ports: null}, security: {windowsOptions: {hostProcess: true}}}
    AppArmor annotation: {breaks: [pod.apparmor], spec: {template: {metadata: {annotations: {container.apparmor.security.beta.kubernetes.io/main: unconfined}}}}}
- places: {container: spec.jobTemplate.spec.template.spec.containers.0, security: spec.jobTemplate.spec.template.spec.containers.0.securityContext}
  base: {apiVersion: batch/v1, kind: CronJob, metadata: {name: nightly, namespace: shop}, spec: {schedule: 0 3 * * *, jobTemplate: {spec: {template: {spec: {<<: *pod, restartPolicy: Never}}}}}}
  cases:
    backup without probes: {container: {readinessProbe: null}}
    rootless builder: {breaks: [pod.apparmor, pod.seccomp-unconfined, pod.seccomp-profile], security: {appArmorProfile: {type: Unconfined}, seccompProfile: {type: Unconfined}}}
    default AppArmor profile: {security: {appArmorProfile: {type: RuntimeDefault}}}
    unmasked proc: {breaks: [pod.proc-mount, pod.privileged], security: {procMount: Unmasked}}
    Docker in Docker: {breaks: [pod.privileged, pod.privilege-escalation], security: {privileged: true, allowPrivilegeEscalation: true}}
    backup with a key of AWS: {breaks: [secrets.environment], container: {env: [{name: AWS_SECRET_ACCESS_KEY, value: q7Rt/K2mZx9Lp«»W4vB8nYc+D1sHf6JgA3eUo5TiXk}]}}
- places: *places
  base: {apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: checkout, namespace: shop}, spec: *spec}
  cases:
    canary by the clock: {breaks: [delivery.rollout-analysis], spec: {strategy: {canary: {steps: [{setWeight: 20}, {pause: {duration: 5m}}]}}}}
    canary that waits for a person: {spec: {strategy: {canary: {steps: [{setWeight: 20}, {pause: {}}]}}}}
    analysis as a step: {spec: {strategy: {canary: {steps: [{setWeight: 20}, {analysis: {templates: [{templateName: errors}]}}]}}}}
    analysis in the background: {spec: {strategy: {canary: {analysis: {templates: [{templateName: errors}]}, steps: [{setWeight: 20}]}}}}
    rollout of a tag: {breaks: [images.digest], container: {image: 'registry.example/checkout:2'}}
- places: {pod: spec, container: spec.containers.0, security: spec.containers.0.securityContext}
  base: {apiVersion: v1, kind: Pod, metadata: {name: smoke-test, namespace: shop, annotations: {helm.sh/hook: test}}, spec: *pod}
  cases:
    test of a chart: {container: {ports: null, readinessProbe: null}}
    shared memory of the node: {breaks: [pod.host-namespaces], pod: {hostIPC: true}}
    shared memory as a volume: {pod: {volumes: [{name: shm, emptyDir: {medium: Memory}}]}}
    aliases of hosts: {pod: {hostAliases: [{ip: 10.0.0.7, hostnames: [db]}]}}
    profiler: {breaks: [pod.capabilities, pod.added-capabilities, pod.share-process-namespace], pod: {shareProcessNamespace: true}, security: {capabilities: {add: [SYS_PTRACE]}}}
    pod without a filter: {breaks: [pod.seccomp-unconfined, pod.seccomp-profile], pod: {securityContext: {seccompProfile: {type: Unconfined}}}}
    SELinux user: {breaks: [pod.selinux], pod: {securityContext: {seLinuxOptions: {user: system_u}}}}
    forwards packets: {breaks: [pod.sysctls], pod: {securityContext: {sysctls: [{name: net.ipv4.ip_forward, value: '1'}]}}}
    sidecar at a tag: {breaks: [images.digest], pod: {initContainers: [{name: proxy, restartPolicy: Always, image: 'registry.example/proxy:1.31', resources: *resources, securityContext: *hardened}]}}
    model as an image volume: {breaks: [images.registry], pod: {volumes: [{name: model, image: {reference: 'quay.io/models/small@«digest»'}}]}}
    root group of OpenShift: {security: {runAsGroup: 0}}
    variables from a Secret: {container: {envFrom: [{secretRef: {name: shop}}]}}
    root as the default of the pod: {breaks: [pod.root-default], pod: {securityContext: {runAsUser: 0}}, security: {runAsUser: 10001}}
    user namespace: {pod: {hostUsers: false}}
    nested containers: {breaks: [pod.user-namespace-proc], pod: {hostUsers: false}, security: {procMount: Unmasked}}
    share by a flexVolume: {breaks: [pod.volume-drivers, pod.volume-types], pod: {volumes: [{name: share, flexVolume: {driver: shop/cifs}}]}}
    repository as a volume: {breaks: [pod.volume-drivers, pod.volume-types], pod: {volumes: [{name: site, gitRepo: {repository: 'https://git.example/site'}}]}}
    resources of the whole pod: {pod: {resources: *resources}, container: {resources: null}}
    claim in the old form: {breaks: [upgrade.removed-field], pod: {resourceClaims: [{name: gpu, source: {resourceClaimTemplateName: gpu}}]}}
    claim in the new form: {pod: {resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]}}
- base: {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: checkout, namespace: shop}, spec: {maxReplicas: 6, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: checkout}}}
  cases:
    current autoscaler: {}
    first stable autoscaler: {top: {apiVersion: autoscaling/v1}}
    beta autoscaler: {breaks: [upgrade.removed-api], top: {apiVersion: autoscaling/v2beta2}}
- only: [network.namespace-policy, pod.disruption-budget]
  places: *places
  base: {apiVersion: apps/v1, kind: Deployment, metadata: &metadata {name: checkout, namespace: shop}, spec: *spec}
  cases:
    with budget and policy:
      beside:
        - &policy {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: *metadata, spec: {podSelector: {}}}
        - &budget {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: *metadata, spec: {maxUnavailable: 1, selector: &selector {matchLabels: {app: checkout}}}}
    workload alone: {breaks: [network.namespace-policy, pod.disruption-budget]}
    one replica needs no budget: {spec: {replicas: 1}, beside: [*policy]}
    both in another namespace: {breaks: [network.namespace-policy, pod.disruption-budget], top: {metadata: {namespace: billing}}, beside: [*policy, *budget]}
    budget that blocks every drain: {breaks: [pod.disruption-budget], beside: [*policy, {<<: *budget, spec: {minAvailable: 3, selector: *selector}}]}
    budget with an expression: {beside: [*policy, {<<: *budget, spec: {minAvailable: 50%, selector: {matchExpressions: [{key: app, operator: In, values: [checkout]}]}}}]}
    policy of Cilium: {beside: [*budget, {apiVersion: cilium.io/v2, kind: CiliumNetworkPolicy, metadata: *metadata, spec: {endpointSelector: {}, ingress: [{}]}}]}
