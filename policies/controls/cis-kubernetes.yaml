# The rules of a control are those that name it in their metadata, as cis:ID. Titles are our own words.
apiVersion: countersign.dev/v1alpha1
kind: Controls
name: cis-kubernetes
prefix: cis
title: CIS Kubernetes Benchmark 1.8
controls:
  - id: "5.1.1"
    title: the role cluster-admin is given only where it is needed
    notCovered: bindings that came with the cluster
  - id: "5.1.2"
    title: few can read Secrets
    notCovered: Roles within one namespace
  - id: "5.1.3"
    title: roles name what they allow
  - id: "5.1.5"
    title: default service accounts have no rights
    notCovered: automountServiceAccountToken of these accounts
  - id: "5.1.6"
    title: pods get a token only if they need it
  - id: "5.1.8"
    title: few can bind, escalate and impersonate
  - id: "5.1.9"
    title: few can create persistent volumes
  - id: "5.1.10"
    title: few can reach the proxy of nodes
  - id: "5.1.11"
    title: few can approve certificate requests
  - id: "5.1.12"
    title: few can change admission webhooks
  - id: "5.1.13"
    title: few can create service account tokens
  - id: "5.2.2"
    title: privileged containers are not admitted
  - id: "5.2.3"
    title: containers do not see the processes of their node
  - id: "5.2.4"
    title: containers do not share the IPC namespace of their node
  - id: "5.2.5"
    title: containers do not share the network of their node
  - id: "5.2.6"
    title: containers cannot gain privileges
  - id: "5.2.7"
    title: containers do not run as root
  - id: "5.2.8"
    title: containers cannot open raw sockets
  - id: "5.2.9"
    title: containers add no dangerous capabilities
  - id: "5.2.10"
    title: containers drop their capabilities
  - id: "5.2.11"
    title: Windows host processes are not admitted
  - id: "5.2.12"
    title: paths of the node are not mounted
  - id: "5.2.13"
    title: ports of the node are not used
  - id: "5.3.2"
    title: namespaces have network policies
    notCovered: whether the network plugin enforces the policies
  - id: "5.4.1"
    title: credentials stay out of environment variables
    notCovered: variables that refer to a Secret
  - id: "5.4.2"
    title: credentials are kept outside of manifests
    notCovered: the choice and settings of a secret store
  - id: "5.5.1"
    title: the origin of images is checked before they run
  - id: "5.7.2"
    title: pods have a seccomp profile
  - id: "5.7.4"
    title: the default namespace is not used
    notCovered: objects other than workloads
notCovered:
  - title: settings of the control plane, etcd and nodes (sections 1 to 4)
    ids: ["{1..4}"]
  - title: "the right to create pods, and the group system:masters"
    ids: ["5.1.4", "5.1.7"]
  - title: the choice of admission control, network plugin, namespaces and security contexts
    ids: ["5.2.1", "5.3.1", "5.7.1", "5.7.3"]
