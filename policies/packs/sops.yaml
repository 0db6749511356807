apiVersion: countersign.dev/v1alpha1
kind: Pack
name: sops
description: Secrets are completely encrypted by SOPS, for allowed keys only.
rules:
  - secrets.plaintext
  - secrets.sops
  - secrets.sops-recipients
