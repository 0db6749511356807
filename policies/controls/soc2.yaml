# The rules of a control are those that name it in their metadata, as soc2:ID. Titles are our own words.
apiVersion: countersign.dev/v1alpha1
kind: Controls
name: soc2
title: SOC 2 trust services criteria (2017)
controls:
  - id: CC6.1
    title: access rights and credentials are restricted
    alsoList: ["rbac.*"]
    notCovered: how users sign in, and encryption of stored data
  - id: CC6.6
    title: the boundaries of applications are protected
    notCovered: firewalls and remote access
  - id: CC6.7
    title: data is encrypted in transit
    notCovered: removable media and devices
  - id: CC6.8
    title: software that was not meant to run is kept out
    alsoList: ["images.*"]
    notCovered: malware detection
  - id: CC7.1
    title: deployments are checked for weaknesses
    alsoList: ["schema.*"]
    notCovered: scans of nodes and networks
  - id: CC8.1
    title: changes are checked, approved and recorded before they are made
    processes: [policy-checks, approvals, separation-of-duties, records]
    alsoList: ["*"]
    notCovered: design and tests of a change
notCovered:
  - title: governance, communication, risk assessment and monitoring
    ids: ["CC1.{1..5}", "CC2.{1..3}", "CC3.{1..4}", "CC4.{1..2}", "CC5.{1..3}"]
  - title: user accounts, physical access and disposal
    ids: ["CC6.{2..5}"]
  - title: incidents, recovery and vendors
    ids: ["CC7.{2..5}", "CC9.{1..2}"]
  - title: availability, confidentiality, processing integrity and privacy
    ids: ["A1.{1..3}", "C1.{1..2}", "PI1.{1..5}", "P{1..8}"]
