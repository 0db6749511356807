# The server writes "webhooks". The chart leaves that member out, so that an upgrade keeps what the server wrote.
# In an emergency: kubectl delete validatingwebhookconfiguration {{ .Values.name }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  {{- include "countersign.clusterMetadata" . | nindent 2 }}
  annotations:
    # Argo CD creates the highest wave last and deletes it first.
    argocd.argoproj.io/sync-wave: "1"
