apiVersion: countersign.dev/v1alpha1
kind: Pack
name: availability
description: Applications survive the loss of a node, an update and a busy neighbour.
rules:
  - pod.disruption-budget
  - pod.liveness-probe
  - pod.priority
  - pod.readiness-probe
  - pod.replicas
  - pod.resource-limits
  - pod.topology-spread
