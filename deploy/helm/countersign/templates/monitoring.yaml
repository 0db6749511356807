{{- with .Values.metrics.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "countersign.metadata" $ | nindent 2 }}
    {{- with .labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      {{- include "countersign.selector" $ | nindent 6 }}
  endpoints:
    - port: https
      scheme: https
      path: /metrics
      interval: {{ .interval }}
      # The label "namespace" of a denial stays the namespace of the denied object.
      honorLabels: true
      authorization:
        credentials: {{ toJson $.Values.metrics.tokenSecret }}
      tlsConfig:
        {{- with .tlsConfig }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        serverName: {{ $.Values.name }}.{{ $.Release.Namespace }}.svc
        ca:
          secret: {name: {{ $.Values.name }}-keys, key: ca.crt}
        {{- end }}
{{- end }}
{{- end }}
{{- with .Values.metrics.alerts }}
{{- if .enabled }}
{{- /* The file is written for the default name and the default interval of audits. */}}
{{- $text := $.Files.Get "files/alerts.yaml" | replace "job=\"countersign\"" (printf "job=%q" $.Values.name) }}
{{- $group := ($text | replace "3 * 300" (printf "3 * %d" (int $.Values.audit.everySeconds)) | fromYaml).groups | first }}
{{- $names := list }}
{{- $rules := list }}
{{- range $group.rules }}
{{- $names = append $names .alert }}
{{- if not (has .alert $.Values.metrics.alerts.without) }}{{ $rules = append $rules . }}{{ end }}
{{- end }}
{{- range .without }}
{{- if not (has . $names) }}
{{- fail (printf "metrics.alerts.without names %q, and there is no such alert: use one of %s" . (join ", " $names)) }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "countersign.metadata" $ | nindent 2 }}
    {{- with .labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups:
    - name: {{ $group.name }}
      rules:
        {{- toYaml $rules | nindent 8 }}
{{- end }}
{{- end }}
{{- with .Values.metrics.dashboard }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  namespace: {{ $.Release.Namespace | quote }}
  name: {{ $.Values.name }}-dashboard
  labels:
    {{- include "countersign.selector" $ | nindent 4 }}
    {{- with .labels }}{{ toYaml . | nindent 4 }}{{ end }}
data:
  countersign.json: |
    {{- $.Files.Get "files/dashboard.json" | trim | nindent 4 }}
{{- end }}
{{- end }}
