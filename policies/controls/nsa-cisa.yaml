# The rules of a control are those that name it in their metadata, as nsa-cisa:ID. Titles are our own words.
apiVersion: countersign.dev/v1alpha1
kind: Controls
name: nsa-cisa
title: NSA/CISA Kubernetes Hardening Guide 1.2
controls:
  - id: non-root-containers
    title: containers do not run as root
    notCovered: rootless container engines
  - id: immutable-container-file-systems
    title: containers cannot change their own files
  - id: building-secure-container-images
    title: images are checked before they run
    notCovered: the security of the registry
  - id: pod-security-enforcement
    title: pods cannot take over their node
  - id: protecting-pod-service-account-tokens
    title: pods get a token only if they need it
  - id: hardening-container-environments
    title: the kernel confines containers
    notCovered: hypervisors and sandboxes
  - id: namespaces
    title: applications have namespaces of their own
  - id: network-separation-and-hardening
    title: traffic is limited and encrypted
    notCovered: firewalls, and whether the network plugin enforces policies
  - id: resource-policies
    title: no application uses up a node
    notCovered: quotas of namespaces
  - id: secrets
    title: credentials are encrypted and limited
    notCovered: encryption of etcd
  - id: authentication-and-authorization
    title: people and programs have only the rights they need
    notCovered: how users sign in
notCovered:
  - title: the control plane, nodes and the cloud around them
    ids: [control-plane-hardening, worker-node-segmentation, encryption, protecting-sensitive-cloud-infrastructure]
  - title: audit logs of the cluster, and threat detection
    ids: [audit-logging-and-threat-detection]
  - title: updates of the cluster
    ids: [upgrading-and-application-security-practices]
