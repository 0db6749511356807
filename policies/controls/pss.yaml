# The rules of a control are those that name it in their metadata, as pss:ID. Titles are our own words.
apiVersion: countersign.dev/v1alpha1
kind: Controls
name: pss
title: Kubernetes Pod Security Standards
controls:
  - id: baseline/appArmorProfile
    title: containers keep an AppArmor profile
  - id: baseline/capabilities
    title: containers add only ordinary capabilities
  - id: baseline/hostNamespaces
    title: pods stay out of the namespaces of their node
  - id: baseline/hostPath
    title: paths of the node are not mounted
  - id: baseline/hostPorts
    title: ports of the node are not used
  - id: baseline/hostProbesAndHostLifecycle
    title: probes and hooks call only their own pod
  - id: baseline/privileged
    title: containers are not privileged
  - id: baseline/procMount
    title: containers see a masked /proc
  - id: baseline/seLinuxOptions
    title: containers keep an SELinux type for containers
  - id: baseline/seccompProfile
    title: seccomp is not switched off
  - id: baseline/sysctls
    title: pods change only safe kernel parameters
  - id: baseline/windowsHostProcess
    title: Windows containers are not host processes
  - id: restricted/allowPrivilegeEscalation
    title: processes cannot gain privileges
  - id: restricted/capabilities
    title: containers drop all capabilities
  - id: restricted/procMount
    title: pods in a user namespace see a masked /proc too
  - id: restricted/runAsNonRoot
    title: containers must start as a user other than root
  - id: restricted/runAsUser
    title: no container asks for user 0
  - id: restricted/seccompProfile
    title: containers name a seccomp profile
  - id: restricted/volumeTypes
    title: pods use only ordinary volumes
notCovered:
  - title: static pods, which a kubelet starts without the API server
