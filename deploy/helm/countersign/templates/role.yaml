{{- if or (include "countersign.hasSecret" .) .Values.audit.everySeconds }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
rules:
  {{- if include "countersign.hasSecret" . }}
  # The CA and the keys. The server can read no other Secret.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ printf "%s-keys" .Values.name | quote }}]
    verbs: [get, list, watch, patch]
  {{- end }}
  {{- if or .Values.postgres.url .Values.audit.everySeconds }}
  # The server creates its Leases, because Argo CD installs none. Kubernetes cannot limit this verb by name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  {{- end }}
  {{- if .Values.audit.everySeconds }}
  # The replica that holds this Lease runs the audit.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [countersign-audit]
    verbs: [get, update]
  {{- end }}
  {{- if .Values.postgres.url }}
  # The replicas tell each other whether they can record.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [countersign-readiness]
    verbs: [patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Values.name | quote }}}
{{ include "countersign.subjects" . }}
{{- end }}
{{- $name := printf "%s-namespace-lists" .Values.name }}
{{- range $namespace, $configMaps := (include "countersign.projectReads" . | fromYaml).configMaps }}
---
# The Project takes namespaces from these ConfigMaps.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  namespace: {{ quote $namespace }}
  name: {{ $name }}
  labels:
    {{- include "countersign.selector" $ | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: {{ toJson $configMaps }}
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  namespace: {{ quote $namespace }}
  name: {{ $name }}
  labels:
    {{- include "countersign.selector" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
{{ include "countersign.subjects" $ }}
{{- end }}
