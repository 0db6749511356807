apiVersion: countersign.dev/v1alpha1
kind: Pack
name: pss-restricted
description: The Pod Security Standard Restricted, without other rules.
rules:
  - {pack: pss-baseline, version: 1}
  - pod.capabilities
  - pod.privilege-escalation
  - pod.root-default
  - pod.run-as-non-root
  - pod.seccomp-profile
  - pod.user-namespace-proc
  - pod.volume-types
