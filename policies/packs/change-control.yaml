apiVersion: countersign.dev/v1alpha1
kind: Pack
name: change-control
description: What runs is exactly what was decided, and nobody changes it past the pipeline.
rules:
  - delivery.chart-version
  - delivery.flux-pin
  - delivery.flux-verification
  - delivery.rollout-analysis
  - images.digest
  - rbac.admission
  - rbac.exec
