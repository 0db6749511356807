{{- if not (include "countersign.hasProject" .) }}
apiVersion: v1
kind: ConfigMap
metadata:
  namespace: {{ .Release.Namespace | quote }}
  name: {{ .Values.name }}-parameters
  labels:
    {{- include "countersign.selector" . | nindent 4 }}
data:
  parameters.yaml: |
    {{- .Values.parameters | default dict | toYaml | nindent 4 }}
{{- end }}
{{- if or .Values.project .Values.files }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  namespace: {{ .Release.Namespace | quote }}
  name: {{ .Values.name }}-project
  labels:
    {{- include "countersign.selector" . | nindent 4 }}
data:
  {{- /* A JSON string keeps each byte, so that digests are the same as in pipelines. */}}
  {{- $data := dict }}
  {{- with .Values.project }}{{ $_ := set $data "countersign.yaml" . }}{{ end }}
  {{- with .Values.revision }}{{ $_ := set $data "countersign.revision" . }}{{ end }}
  {{- range $path, $text := .Values.files }}{{ $_ := set $data (include "countersign.fileKey" $path) $text }}{{ end }}
  {{- range $key, $text := $data }}
  {{ quote $key }}: {{ toJson $text }}
  {{- end }}
{{- end }}
