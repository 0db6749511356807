{{ define "host" }}{{ .Release.Name }}.{{ .Values.domain }}{{ end }}
