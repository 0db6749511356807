apiVersion: countersign.dev/v1alpha1
kind: Pack
name: upgrade
description: Manifests still apply after the next upgrade of Kubernetes.
rules:
  - upgrade.removed-api
  - upgrade.removed-field
