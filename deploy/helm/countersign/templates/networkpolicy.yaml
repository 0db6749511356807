{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "countersign.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{protocol: TCP, port: 8443}]
      {{- with .Values.networkPolicy.from }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if include "countersign.hasPublicPages" . }}
    - ports: [{protocol: TCP, port: {{ include "countersign.pagesPort" . }}}]
      {{- with .Values.ui.from }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
  egress:
    {{- with .Values.networkPolicy.egress }}
    - ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53}]
    {{- toYaml . | nindent 4 }}
    {{- else }}
    # The addresses of the API server, the database and registries differ in each cluster.
    - {}
    {{- end }}
{{- end }}
