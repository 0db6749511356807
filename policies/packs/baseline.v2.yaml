apiVersion: countersign.dev/v1alpha1
kind: Pack
name: baseline
version: 2
description: Real dangers that every workload avoids, with few findings for an ordinary application.
rules:
  - images.latest
  - images.registry
  - network.external-ips
  - network.ingress-snippets
  - pod.added-capabilities
  - pod.apparmor
  - pod.host-namespaces
  - pod.host-path
  - pod.host-ports
  - pod.host-probes
  - pod.host-process
  - pod.priority
  - pod.privilege-escalation
  - pod.privileged
  - pod.proc-mount
  - pod.projected-token
  - pod.runtime-socket
  - pod.seccomp-unconfined
  - pod.selinux
  - pod.share-process-namespace
  - pod.sysctls
  - pod.volume-drivers
  - rbac.admission
  - rbac.cluster-admin
  - rbac.escalation
  - rbac.everybody
  - rbac.wildcard
  - secrets.config-map
  - secrets.environment
  - secrets.plaintext
  - {rule: pod.run-as-non-root, severity: medium}
