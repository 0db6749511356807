apiVersion: countersign.dev/v1alpha1
kind: Pack
name: gitops
description: Flux and Argo CD fetch the right content, and apply it with limited rights.
rules:
  - delivery.argocd-limits
  - delivery.argocd-project
  - delivery.chart-version
  - delivery.flux-account
  - delivery.flux-pin
  - delivery.flux-receiver
  - delivery.flux-transport
  - delivery.flux-verification
