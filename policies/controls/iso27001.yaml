# The rules of a control are those that name it in their metadata, as iso27001:ID. Titles are our own words.
apiVersion: countersign.dev/v1alpha1
kind: Controls
name: iso27001
title: "ISO/IEC 27001:2022, Annex A"
controls:
  - id: A.5.3
    title: nobody approves their own change
    processes: [separation-of-duties]
    notCovered: duties other than deployments
  - id: A.5.15
    title: access is given only to those who need it
    notCovered: physical access, and reviews of access rights
  - id: A.5.17
    title: credentials are kept safely
    notCovered: how people receive and change passwords
  - id: A.5.21
    title: the origin and contents of software are known
    notCovered: agreements with suppliers
  - id: A.8.2
    title: privileged rights are restricted
    notCovered: accounts outside of Kubernetes
  - id: A.8.6
    title: workloads state and limit the capacity they use
    notCovered: monitoring and forecasts of capacity
  - id: A.8.8
    title: known weaknesses are found and removed
    notCovered: weaknesses of nodes and of the cluster itself
  - id: A.8.9
    title: configurations are checked against a secure standard
    notCovered: settings of nodes and of the control plane
  - id: A.8.14
    title: workloads are checked for redundancy
    notCovered: single replicas outside of production, failover tests, and the loss of a site
  - id: A.8.15
    title: deployment decisions are logged, and changes to the log are evident
    processes: [records]
    notCovered: logs of applications, and the review of logs
  - id: A.8.19
    title: only intended software is installed
    notCovered: software on nodes
  - id: A.8.20
    title: applications are exposed only as intended
    notCovered: firewalls and network devices
  - id: A.8.22
    title: applications are separated in the network
    notCovered: whether the network plugin enforces the policies
  - id: A.8.24
    title: traffic is encrypted
    notCovered: key management, and encryption of stored data
  - id: A.8.32
    title: changes are checked, approved and recorded
    processes: [policy-checks, approvals, records]
    notCovered: planning, tests and fallback of a change
notCovered:
  - title: all other organisational controls (A.5), such as policies, suppliers and incidents
    ids: ["A.5.{1..37}"]
  - title: controls about people (A.6)
    ids: ["A.6.{1..8}"]
  - title: physical controls (A.7)
    ids: ["A.7.{1..14}"]
  - title: all other technological controls (A.8), such as devices, backups and secure coding
    ids: ["A.8.{1..34}"]
