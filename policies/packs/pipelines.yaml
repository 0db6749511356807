apiVersion: countersign.dev/v1alpha1
kind: Pack
name: pipelines
description: Pipelines of GitLab and GitHub run only known code, and keep their secrets.
rules:
  - delivery.agent-access
  - delivery.pipeline-download
  - delivery.pipeline-pins
  - delivery.pipeline-secrets
