{{- if include "countersign.isProtected" . }}
{{- $name := printf "%s-reader" .Values.name }}
# The server reads the objects of protected namespaces back, to confirm approved sets and to find drift. It never reads Secrets.
# This role counts only in the namespaces that have a RoleBinding for it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "countersign.selector" . | nindent 4 }}
rules:
  {{- range $group, $resources := include "countersign.readInNamespaces" . | fromYaml }}
  - apiGroups: [{{ quote $group }}]
    resources: [{{ join ", " $resources }}]
    verbs: [list, watch]
  {{- end }}
  {{- range (.Values.readBack).resources }}
  - apiGroups: {{ toJson .apiGroups }}
    resources: {{ toJson .resources }}
    verbs: [list, watch]
  {{- end }}
{{- if (.Values.readBack).allNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "countersign.selector" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
{{ include "countersign.subjects" . }}
{{- end }}
{{- if not (include "countersign.bindsLater" .) }}
{{- range include "countersign.readNamespaces" . | fromYamlArray }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  namespace: {{ quote . }}
  name: {{ $name }}
  labels:
    {{- include "countersign.selector" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
{{ include "countersign.subjects" $ }}
{{- end }}
{{- end }}
{{- end }}
