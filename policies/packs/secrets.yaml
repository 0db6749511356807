apiVersion: countersign.dev/v1alpha1
kind: Pack
name: secrets
description: Passwords, keys and tokens are neither in repositories nor in reach of everybody.
rules:
  - rbac.built-in-roles
  - rbac.secrets
  - secrets.config-map
  - secrets.environment
  - secrets.plaintext
  - secrets.sealed-scope
  - secrets.sops
  - secrets.token
