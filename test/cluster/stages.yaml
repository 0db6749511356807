# What KWOK does in place of a kubelet. A stage selects objects and gives them their next status.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: node-reports}
spec:
  resourceRef: {apiGroup: v1, kind: Node}
  selector:
    matchExpressions:
      - {key: '.status.conditions.[] | select(.type == "Ready") | .status', operator: NotIn, values: ['True']}
  next:
    statusTemplate: |
      conditions:
      {{ range NodeConditions }}
      - {type: {{ .type }}, status: {{ Quote .status }}, reason: {{ .reason }}, message: {{ Quote .message }}, lastHeartbeatTime: {{ Quote Now }}, lastTransitionTime: {{ Quote Now }} }
      {{ end }}
      capacity: {cpu: 1k, memory: 1Ti, ephemeral-storage: 10Ti, pods: 1k}
      allocatable: {cpu: 1k, memory: 1Ti, ephemeral-storage: 10Ti, pods: 1k}
      nodeInfo: {architecture: amd64, operatingSystem: linux, kubeletVersion: v1.37.2}
---
# This stage also selects a running pod that Kubernetes marked as not ready while its node was silent.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: pod-becomes-ready}
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
      - {key: .metadata.deletionTimestamp, operator: DoesNotExist}
      - {key: .status.phase, operator: In, values: [Pending, Running]}
      - {key: '.status.conditions.[] | select(.type == "Ready") | .status', operator: NotIn, values: ['True']}
  next:
    statusTemplate: |
      phase: Running
      startTime: {{ Quote Now }}
      {{ if not .status.podIP }}
      podIP: {{ index (PodIPsWith .spec.nodeName false .metadata.uid .metadata.name .metadata.namespace) 0 }}
      {{ end }}
      conditions:
      - {type: Initialized, status: 'True', lastTransitionTime: {{ Quote Now }} }
      - {type: ContainersReady, status: 'True', lastTransitionTime: {{ Quote Now }} }
      - {type: Ready, status: 'True', lastTransitionTime: {{ Quote Now }} }
      containerStatuses:
      {{ range .spec.containers }}
      - {name: {{ Quote .name }}, image: {{ Quote .image }}, ready: true, restartCount: 0, state: {running: {startedAt: {{ Quote Now }} } } }
      {{ end }}
---
# The pods of a Job succeed at once, unless they have the label `suite/keep-running`.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: pod-of-job-succeeds}
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
      - {key: .metadata.deletionTimestamp, operator: DoesNotExist}
      - {key: '.metadata.labels["suite/keep-running"]', operator: DoesNotExist}
      - {key: '.metadata.ownerReferences.[].kind', operator: In, values: [Job]}
      - {key: .status.phase, operator: In, values: [Running]}
  next:
    statusTemplate: |
      phase: Succeeded
      conditions:
      - {type: ContainersReady, status: 'False', reason: PodCompleted, lastTransitionTime: {{ Quote Now }} }
      - {type: Ready, status: 'False', reason: PodCompleted, lastTransitionTime: {{ Quote Now }} }
      containerStatuses:
      {{ range .spec.containers }}
      - {name: {{ Quote .name }}, image: {{ Quote .image }}, ready: false, restartCount: 0, state: {terminated: {exitCode: 0, reason: Completed, finishedAt: {{ Quote Now }} } } }
      {{ end }}
---
# The pod of a `helm test` succeeds at once.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: pod-of-test-succeeds}
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
      - {key: .metadata.deletionTimestamp, operator: DoesNotExist}
      - {key: '.metadata.annotations["helm.sh/hook"]', operator: In, values: [test]}
      - {key: .status.phase, operator: In, values: [Running]}
  next:
    statusTemplate: |
      phase: Succeeded
---
# Finalizers stay, as with a kubelet: their owners remove them.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: deleted-pod-goes}
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
      - {key: .metadata.deletionTimestamp, operator: Exists}
  next:
    delete: true
