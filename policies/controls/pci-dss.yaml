# The rules of a control are those that name it in their metadata, as pci-dss:ID. Titles are our own words.
apiVersion: countersign.dev/v1alpha1
kind: Controls
name: pci-dss
title: PCI DSS 4.0.1
controls:
  - id: "1.3.1"
    title: inbound traffic is limited to what is needed
    notCovered: firewalls, and which systems hold card data
  - id: "2.2.6"
    title: security settings prevent misuse
    notCovered: settings of nodes and of the control plane
  - id: "4.2.1"
    title: traffic over public networks is encrypted
    notCovered: cipher strength and validity of certificates
  - id: "6.3.2"
    title: software components are listed
    notCovered: software outside of images
  - id: "6.3.3"
    title: security updates arrive in time
    notCovered: updates of nodes, and whether your parameters meet the required deadlines
  - id: "6.5.1"
    title: changes in production are checked, approved and recorded
    processes: [policy-checks, approvals, records]
    notCovered: reason, tests and fallback of a change
  - id: "6.5.4"
    title: a second person reviews what goes to production
    processes: [separation-of-duties]
    notCovered: separate accounts for test and production
  - id: "7.2.2"
    title: everybody has only the rights that the work needs
    notCovered: job roles, and reviews of access rights
  - id: "8.6.2"
    title: passwords are not written into configuration files
    notCovered: source code of applications
notCovered:
  - title: the rest of requirements 1, 2, 4, 6, 7 and 8
    ids: ["1.{1..5}", "2.{1..3}", "4.{1..2}", "6.{1..5}", "7.{1..3}", "8.{1..6}"]
  - title: stored card data, malware and physical access (3, 5, 9)
    ids: ["3.{1..7}", "5.{1..4}", "9.{1..5}"]
  - title: monitoring, security tests, policies and the appendices (10 to 12, A)
    ids: ["10.{1..7}", "11.{1..6}", "12.{1..10}", "A{1..3}"]
