apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  city: {{ required "set a city" .Values.city }}
