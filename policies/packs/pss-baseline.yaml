apiVersion: countersign.dev/v1alpha1
kind: Pack
name: pss-baseline
description: The Pod Security Standard Baseline, without other rules.
rules:
  - pod.added-capabilities
  - pod.apparmor
  - pod.host-namespaces
  - pod.host-path
  - pod.host-ports
  - pod.host-probes
  - pod.host-process
  - pod.privileged
  - pod.proc-mount
  - pod.seccomp-unconfined
  - pod.selinux
  - pod.sysctls
