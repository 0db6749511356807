{{- /*
Deletes the configuration before Helm deletes anything else. The hook is an empty configuration of the same name: Helm deletes the real one
to make room for the hook, and then deletes the hook. This needs no pod, so it works while the image is broken.

`lookup` finds the namespace only if Helm itself installs the chart, as it does for Flux. Argo CD and `helm template` get no hook, because
they would take two objects of one name for a mistake.
*/ -}}
{{- if lookup "v1" "Namespace" "" "kube-system" }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  {{- include "countersign.clusterMetadata" . | nindent 2 }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
{{- end }}
