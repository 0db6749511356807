# Objects of every kind that the API server stores. They are created in this order, in the namespace "samples".
# The first ones make the admission plugins assign values to later ones.
- {apiVersion: v1, kind: Namespace, metadata: {name: samples}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: default}, imagePullSecrets: [{name: registry}]}
- apiVersion: v1
  kind: LimitRange
  metadata: {name: defaults}
  spec: {limits: [{type: Container, default: {cpu: 0.5, memory: 256Mi}, defaultRequest: {cpu: 100m}}]}
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: usual}, value: 10, globalDefault: true}
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: urgent}, value: 1000}
- apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
  provisioner: csi.example
- apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata: {name: inside, annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}
  spec: {controller: example.com/ingress}
- apiVersion: node.k8s.io/v1
  kind: RuntimeClass
  metadata: {name: sandbox}
  handler: sandbox
  overhead: {podFixed: {cpu: 10m}}
  scheduling: {nodeSelector: {sandbox: "yes"}, tolerations: [{key: sandbox, operator: Exists}]}
- apiVersion: v1
  kind: Node
  metadata: {name: node-1, labels: {topology.kubernetes.io/zone: a, topology.kubernetes.io/region: eu}}

- {apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: b}, binaryData: {c: ZA==}}
- {apiVersion: v1, kind: Secret, metadata: {name: a}, stringData: {a: b}, data: {c: ZA==}}
- {apiVersion: v1, kind: Endpoints, metadata: {name: a}, subsets: [{addresses: [{ip: 10.1.0.2}, {ip: 10.1.0.1}], ports: [{port: 80}]}]}
- {apiVersion: v1, kind: Event, metadata: {name: a}, involvedObject: {kind: Pod, name: a, namespace: samples}, reason: Seen}
- {apiVersion: v1, kind: ResourceQuota, metadata: {name: a}, spec: {hard: {count/widgets.example.com: 1000}}}
- apiVersion: v1
  kind: PersistentVolume
  metadata: {name: a}
  spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /data}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: plain}
  spec: &claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1024Mi}}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: restored}
  spec: {<<: *claim, dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: a}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: populated}
  spec: {<<: *claim, dataSourceRef: {apiGroup: example.com, kind: Backup, name: a}}
- {apiVersion: v1, kind: Service, metadata: {name: plain}, spec: {selector: {app: a}, ports: [{port: 80}]}}
- {apiVersion: v1, kind: Service, metadata: {name: headless}, spec: {clusterIP: None, selector: {app: a}}}
- {apiVersion: v1, kind: Service, metadata: {name: bare}, spec: {clusterIP: None}}
- {apiVersion: v1, kind: Service, metadata: {name: alias}, spec: {type: ExternalName, externalName: example.com}}
- {apiVersion: v1, kind: Service, metadata: {name: dual}, spec: {ipFamilyPolicy: PreferDualStack, type: NodePort, ports: [{port: 80}]}}
- apiVersion: v1
  kind: Service
  metadata: {name: outside}
  spec: {type: LoadBalancer, externalTrafficPolicy: Local, sessionAffinity: ClientIP, ports: [{port: 80}]}

- apiVersion: v1
  kind: Pod
  metadata: {name: plain}
  spec:
    initContainers: [{name: init, image: init}]
    containers: &containers [{name: a, image: a, ports: [{containerPort: 80}], readinessProbe: {httpGet: {port: 80}}}]
- {apiVersion: v1, kind: Pod, metadata: {name: sandboxed}, spec: {runtimeClassName: sandbox, containers: *containers}}
- {apiVersion: v1, kind: Pod, metadata: {name: bound}, spec: {nodeName: node-1, hostNetwork: true, containers: *containers}}
- {apiVersion: v1, kind: Pod, metadata: {name: limited}, spec: {resources: {limits: {cpu: 1}}, containers: *containers}}
- {apiVersion: v1, kind: Pod, metadata: {name: requesting}, spec: {resources: {requests: {cpu: 0.5}}, containers: *containers}}
- apiVersion: v1
  kind: Pod
  metadata:
    name: confined
    annotations:
      container.apparmor.security.beta.kubernetes.io/a: localhost/strict
      container.apparmor.security.beta.kubernetes.io/init: localhost/strict
  spec: {initContainers: [{name: init, image: init}], containers: *containers}
- apiVersion: v1
  kind: Pod
  metadata: {name: spread, labels: {app: a, version: "1", tenant: t}}
  spec:
    containers: *containers
    tolerations: [{key: spot, operator: Exists}]
    topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: a}}, matchLabelKeys: [version]}
    affinity:
      podAffinity: &affinity
        requiredDuringSchedulingIgnoredDuringExecution:
          - &term {topologyKey: zone, labelSelector: {}, matchLabelKeys: [version], mismatchLabelKeys: [tenant]}
        preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: *term}]
      podAntiAffinity: *affinity
- apiVersion: v1
  kind: PodTemplate
  metadata: {name: a}
  template: &template {metadata: {labels: {app: a}}, spec: {serviceAccount: a, containers: *containers}}
- {apiVersion: v1, kind: ReplicationController, metadata: {name: a}, spec: {template: *template}}
- {apiVersion: apps/v1, kind: Deployment, metadata: {name: a}, spec: &workload {selector: {matchLabels: {app: a}}, template: *template}}
- {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: a}, spec: *workload}
- {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: a}, spec: *workload}
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: a}
  spec:
    <<: *workload
    volumeClaimTemplates:
      - {metadata: {name: data}, spec: *claim}
      - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: logs}, spec: *claim}
- {apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: a}, revision: 1, data: {a: b}}
- apiVersion: batch/v1
  kind: Job
  metadata: {name: plain}
  spec: &job {template: {spec: &once {restartPolicy: Never, containers: *containers}}}
- {apiVersion: batch/v1, kind: Job, metadata: {name: labelled}, spec: {template: {metadata: {labels: {app: a}}, spec: *once}}}
- {apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: "@daily", jobTemplate: {spec: *job}}}
- apiVersion: autoscaling/v1
  kind: HorizontalPodAutoscaler
  metadata: {name: a}
  spec: &scaling {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, maxReplicas: 3}
- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: b}, spec: {<<: *scaling, behavior: {scaleDown: {selectPolicy: Min}}}}
- {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: a}, spec: {maxUnavailable: 1, selector: {}}}
- {apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: a}, spec: {holderIdentity: a}}
- apiVersion: events.k8s.io/v1
  kind: Event
  metadata: {name: b}
  eventTime: "2026-01-01T00:00:00.000000Z"
  regarding: {kind: Pod, name: a, namespace: samples}
  <<: {type: Normal, reason: Seen, action: Look, reportingController: example.com/a, reportingInstance: a}

- {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: a}, addressType: IPv4, endpoints: [], ports: [{port: 80}]}
- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: a}, spec: {defaultBackend: {service: {name: a, port: {number: 80}}}}}
- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a}, spec: {egress: [{ports: [{port: 53}]}, {}]}}
- {apiVersion: networking.k8s.io/v1, kind: IPAddress, metadata: {name: 10.9.0.1}, spec: {parentRef: {resource: services, name: a}}}
- {apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, metadata: {name: a}, spec: {cidrs: [10.9.0.0/24]}}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: a}, rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata: {name: a}
  aggregationRule: {clusterRoleSelectors: [{matchLabels: {a: b}}]}
  rules: []
- {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: a}, roleRef: {kind: Role, name: a}, subjects: [{kind: User, name: a}]}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: a}, roleRef: {kind: ClusterRole, name: a}}
- {apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: csi.example}, spec: {}}
- {apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: node-1}, spec: {drivers: []}}
- {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: a}, storageClassName: standard, capacity: 1Gi}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: a}, spec: {attacher: a, nodeName: node-1, source: {persistentVolumeName: a}}}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: a}, driverName: csi.example, parameters: {a: b}}
- {apiVersion: storagemigration.k8s.io/v1, kind: StorageVersionMigration, metadata: {name: a}, spec: {resource: {group: apps, resource: deployments}}}
- {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: a}, spec: {}}
- {apiVersion: resource.k8s.io/v1, kind: DeviceTaintRule, metadata: {name: a}, spec: {taint: {key: a, effect: NoSchedule}}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: a}, spec: &devices {devices: {requests: [{name: a, exactly: {deviceClassName: a}}]}}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: a}, spec: {spec: *devices}}
- apiVersion: resource.k8s.io/v1
  kind: ResourceSlice
  metadata: {name: a}
  spec: {driver: a.example, nodeName: node-1, pool: {name: a, resourceSliceCount: 1}, devices: [{name: a, taints: [{key: a, effect: NoSchedule}]}]}
- apiVersion: flowcontrol.apiserver.k8s.io/v1
  kind: PriorityLevelConfiguration
  metadata: {name: a}
  spec: {type: Limited, limited: {limitResponse: {type: Queue, queuing: {}}}}
- {apiVersion: flowcontrol.apiserver.k8s.io/v1, kind: FlowSchema, metadata: {name: a}, spec: {priorityLevelConfiguration: {name: a}}}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: gadgets.example.com}
  spec:
    group: example.com
    scope: Namespaced
    names: {kind: Gadget, plural: gadgets}
    versions:
      - name: v1
        served: true
        storage: true
        subresources: {status: {}}
        additionalPrinterColumns: [{name: Size, type: integer, jsonPath: .spec.size, priority: 0}]
        schema:
          openAPIV3Schema:
            type: object
            properties:
              metadata: {type: object}
              spec:
                type: object
                default: {}
                x-kubernetes-validations: [{rule: "true"}]
                properties:
                  size: {type: integer, minimum: 0, maximum: 1000, default: 1}
                  share: {type: number, default: 0.5, nullable: true, enum: [0.5, 1.0, null]}
                  port: {x-kubernetes-int-or-string: true, anyOf: [{type: integer}, {type: string}]}
                  names: {type: array, items: {type: string}, default: []}
                  open: {type: object, additionalProperties: true}
                  map: {type: object, additionalProperties: {type: string}}
- {apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.other.example}, spec: {group: other.example, version: v1, groupPriorityMinimum: 1, versionPriority: 1}}
- apiVersion: certificates.k8s.io/v1
  kind: CertificateSigningRequest
  metadata: {name: a}
  spec:
    signerName: example.com/a
    usages: [client auth]
    request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlHTE1EOENBUUF3RERFS01BZ0dBMVVFQXd3QllUQXFNQVVHQXl0bGNBTWhBRWd4UHFwSjZzdjB0UFhLbDF3UQpJN0JTZGJmQTNXUmQrUjFnTFp1clVwR0FvQUF3QlFZREsyVndBMEVBYXJ2MkFRM3paMFFMU3RqYXpkU1JXbzZzCjJvdHBISkw5NkdMZmZsSWh4cEZaVzA2U25BTi8wMWFZOU9GQ3V0NEl4Y1Zmdk43UnFud0RYUTJKWm5OUEJRPT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==
- apiVersion: certificates.k8s.io/v1
  kind: ClusterTrustBundle
  metadata: {name: a}
  spec:
    trustBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBLDCB36ADAgECAhRS292Ec8QgKkIgJrWWRkd4lm8bjzAFBgMrZXAwDDEKMAgG
      A1UEAwwBYTAeFw0yNjEyMjUyMjA1MjVaFw0yNjEyMjYyMjA1MjVaMAwxCjAIBgNV
      BAMMAWEwKjAFBgMrZXADIQC9muf+qhKzHeLbZT6QRAMmP+OYrrCLdh/u9r2dP638
      16NTMFEwHQYDVR0OBBYEFNQueshi9+GOdYh1VpLX2Wn81wY4MB8GA1UdIwQYMBaA
      FNQueshi9+GOdYh1VpLX2Wn81wY4MA8GA1UdEwEB/wQFMAMBAf8wBQYDK2VwA0EA
      kFd2Aa8tDYS2Dza3NSjTdflA3xtrSZBTLJilPgJailm4g3SF+a8PoG8kbC+3eiZT
      yxDtluym8ZCSPM49WnPgAg==
      -----END CERTIFICATE-----
- apiVersion: certificates.k8s.io/v1
  kind: PodCertificateRequest
  metadata: {name: a}
  spec:
    <<: {signerName: example.com/a, podName: a, podUID: a, serviceAccountName: a, serviceAccountUID: a, nodeName: a, nodeUID: a}
    stubPKCS10Request: MH8wMwIBADAAMCowBQYDK2VwAyEAtAj5YOPgyADMO5NNxDJ/rAeGyHS4vMlitGZ4VFyRvg+gADAFBgMrZXADQQDm0VFdRLMUsMj2aWraKIxGHe1lhOW/gEKFnr+UrDNJPehCiKBLvqOAENwwpUzNWlgpzDYVQAdohk5hsNBObiMI
