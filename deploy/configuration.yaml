# Made by scripts/manifests.ts from the Helm chart. README.md says how to install it.
# The server writes "webhooks". The chart leaves that member out, so that an upgrade keeps what the server wrote.
# In an emergency: kubectl delete validatingwebhookconfiguration countersign
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: "countersign"
  labels:
    app.kubernetes.io/name: "countersign"
  annotations:
    # Argo CD creates the highest wave last and deletes it first.
    argocd.argoproj.io/sync-wave: "1"
