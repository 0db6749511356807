apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  annotations:
data:
  size: {{ .Values.size | quote }}
  namespace: {{ .Release.Namespace }}
