apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
data:
  values: {{ toJson .Values | quote }}
  {{- if .Capabilities.APIVersions.Has "example.com/v1" }}
  kubernetes: {{ .Capabilities.KubeVersion.Version }}
  {{- end }}
