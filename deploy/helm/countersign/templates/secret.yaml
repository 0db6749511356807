{{- if include "countersign.hasSecret" . }}
# The server writes its CA and its keys into this Secret. The chart leaves "data" out, so that an upgrade keeps them.
apiVersion: v1
kind: Secret
metadata:
  namespace: {{ .Release.Namespace | quote }}
  name: {{ .Values.name }}-keys
  labels:
    {{- include "countersign.selector" . | nindent 4 }}
  annotations:
    # The ledger cannot be continued without its key, so no installer may delete the Secret.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
type: Opaque
{{- end }}
