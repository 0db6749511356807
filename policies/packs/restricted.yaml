apiVersion: countersign.dev/v1alpha1
kind: Pack
name: restricted
description: Everything that the strictest Pod Security Standard asks for, and least privilege for service accounts.
rules:
  - rbac.built-in-roles
  - rbac.certificates
  - {pack: baseline, version: 2}
  - images.digest
  - pod.capabilities
  - pod.default-namespace
  - pod.read-only-root
  - pod.resource-limits
  - pod.root-default
  - pod.seccomp-profile
  - pod.service-account-token
  - pod.user-namespace-proc
  - pod.volume-types
  - rbac.default-account
  - rbac.definitions
  - rbac.exec
  - rbac.persistent-volumes
  - rbac.secrets
  - secrets.token
  - {rule: pod.run-as-non-root, severity: high}
