{{- if or .Values.revision (.Values.project | default "" | fromYaml).server }}
{{- $name := printf "%s-client" .Values.name }}
# Bind this Role to approvers and pipelines. Without a public address, their commands reach the server by a port-forward.
# A port-forward begins inside the pod, so no NetworkPolicy applies to it. The server still requires a signature or an id token.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  namespace: {{ .Release.Namespace | quote }}
  name: {{ $name }}
  labels:
    {{- include "countersign.selector" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [services]
    resourceNames: [{{ quote .Values.name }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [""]
    resources: [pods/portforward]
    resourceNames:
      {{- range until (int .Values.replicas) }}
      - {{ $.Values.name }}-{{ . }}
      {{- end }}
    verbs: [get, create]
---
# With this ClusterRole, a command notices a kubeconfig that leads to another cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "countersign.selector" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
{{- end }}
