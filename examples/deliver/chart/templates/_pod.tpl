{{- define "shop.pod" -}}
automountServiceAccountToken: false
securityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
containers:
  - name: web
    image: {{ .Values.image }}
    envFrom:
      - configMapRef: {name: {{ .Release.Name }}, optional: true}
    resources:
      requests: {cpu: 0.1, memory: 64Mi}
      limits: {cpu: 0.5, memory: 1024Mi}
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: {drop: [ALL]}
{{- end }}
