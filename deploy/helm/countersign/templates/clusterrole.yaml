apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "countersign.clusterMetadata" . | nindent 2 }}
rules:
  # The server keeps its own configuration current.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [{{ .Values.name | quote }}]
    verbs: [get, list, watch, patch]
  # The owner of an object proves that the object existed before a rule.
  - apiGroups: [apps]
    resources: [deployments, replicasets, statefulsets, daemonsets]
    verbs: [get]
  - apiGroups: [batch]
    resources: [jobs, cronjobs]
    verbs: [get]
  - apiGroups: [""]
    resources: [replicationcontrollers]
    verbs: [get]
  # Rules see the pod behind a Binding.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
  {{- if or (include "countersign.hasProject" .) .Values.files }}
  # Rules see the object behind a Scale. A definition says where a custom kind has its replicas.
  - apiGroups: [argoproj.io]
    resources: [rollouts]
    verbs: [get]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [get]
  {{- end }}
  # The server watches the objects that controllers make and replace.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [apps]
    resources: [replicasets]
    verbs: [list, watch]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [list, watch]
  # Events report denials that only a controller sees, and trouble of the server.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  {{- if (include "countersign.projectReads" . | fromYaml).namespaces }}
  # The Project selects namespaces by their labels.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  {{- end }}
  {{- if include "countersign.isProtected" . }}
  # In a protected environment, the template of its owner proves that an object comes from a controller.
  # These rights hold everywhere, so that pods are replaced also in a protected namespace that has no RoleBinding yet.
  - apiGroups: [apps]
    resources: [deployments, statefulsets, daemonsets]
    verbs: [list, watch]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [replicationcontrollers]
    verbs: [list, watch]
  - apiGroups: [apps]
    resources: [controllerrevisions]
    verbs: [get]
  # The uid of the namespace kube-system identifies the cluster.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  # Approved custom objects get the defaults of their definitions.
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [list, watch]
  # Approved claims and Ingresses may get the default class.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses]
    verbs: [list, watch]
  # The server reads back the approved objects that have no namespace.
  {{- range $group, $resources := include "countersign.readInCluster" . | fromYaml }}
  - apiGroups: [{{ quote $group }}]
    resources: [{{ join ", " $resources }}]
    verbs: [list, watch]
  {{- end }}
  {{- range (.Values.readBack).clusterResources }}
  - apiGroups: {{ toJson .apiGroups }}
    resources: {{ toJson .resources }}
    verbs: [list, watch]
  {{- end }}
  {{- end }}
  {{- if (.Values.ui).enabled }}
  # The web UI shows what runs in each environment.
  - apiGroups: [""]
    resources: [namespaces, pods]
    verbs: [get, list]
  - apiGroups: [""]
    resources: [events]
    verbs: [list]
  - apiGroups: [apps]
    resources: [deployments, statefulsets, daemonsets]
    verbs: [list]
  - apiGroups: [batch]
    resources: [cronjobs]
    verbs: [list]
  - apiGroups: [kustomize.toolkit.fluxcd.io]
    resources: [kustomizations]
    verbs: [list]
  - apiGroups: [helm.toolkit.fluxcd.io]
    resources: [helmreleases]
    verbs: [list]
  - apiGroups: [argoproj.io]
    resources: [applications, rollouts]
    verbs: [list]
  # The web UI asks whether a visitor may read a log. It never acts as that visitor.
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create]
  {{- if .Values.ui.logs }}
  - apiGroups: [""]
    resources: [pods/log]
    verbs: [get]
  {{- end }}
  {{- end }}
  {{- range (.Values.owners).resources }}
  # These objects own what declared operators write, or are scaled under a rule about replicas.
  - apiGroups: {{ toJson .apiGroups }}
    resources: {{ toJson .resources }}
    verbs: [get]
  {{- end }}
  {{- range .Values.inventory.resources }}
  # Rules read these objects as data.inventory.
  - apiGroups: {{ toJson .apiGroups }}
    resources: {{ toJson .resources }}
    verbs: [list, watch]
  {{- end }}
  {{- if .Values.audit.everySeconds }}
  # The audit reads the kinds that the webhook evaluates.
  {{- range $group, $resources := include "countersign.audited" . | fromYaml }}
  {{- range $.Values.audit.without }}{{ $resources = without $resources . }}{{ end }}
  {{- if $resources }}
  - apiGroups: [{{ quote $group }}]
    resources: [{{ join ", " $resources }}]
    verbs: [list]
  {{- end }}
  {{- end }}
  # The audit writes its reports.
  - apiGroups: [openreports.io]
    resources: [reports, clusterreports]
    verbs: [get, list, create, update, delete]
  - apiGroups: [wgpolicyk8s.io]
    resources: [policyreports, clusterpolicyreports]
    verbs: [get, list, create, update, delete]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "countersign.clusterMetadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ .Values.name | quote }}}
{{ include "countersign.subjects" . }}
