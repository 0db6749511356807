{{- if not .Values.priorityClass.existing }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  {{- include "countersign.clusterMetadata" . | nindent 2 }}
value: {{ int .Values.priorityClass.value }}
description: No other pod can be created while the admission webhook is down, so its pods are scheduled first.
{{- end }}
{{- if .Values.podDisruptionBudget.enabled }}
---
# A drain takes one replica at a time. A single replica never blocks a drain.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "countersign.selector" . | nindent 6 }}
{{- end }}
