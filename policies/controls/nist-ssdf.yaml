# The rules of a control are those that name it in their metadata, as nist-ssdf:ID. Titles are our own words.
apiVersion: countersign.dev/v1alpha1
kind: Controls
name: nist-ssdf
title: NIST Secure Software Development Framework 1.1
controls:
  - id: PO.4
    title: releases are checked against stated criteria, and the results are kept
    processes: [policy-checks, records]
    notCovered: checks earlier in development
  - id: PS.2
    title: the integrity of a release can be verified
    notCovered: protection of signing keys
  - id: PS.3
    title: each release has provenance and a list of components
    notCovered: archiving of releases
  - id: PW.4
    title: reused software comes from known sources
    notCovered: reviews of reused software
  - id: PW.9
    title: software is deployed with secure settings
    notCovered: settings inside applications
  - id: RV.1
    title: releases are scanned for weaknesses
    notCovered: a process for reports from outside
notCovered:
  - title: requirements, roles, tools, development environments and protection of code
    ids: ["PO.{1..5}", "PS.{1..3}"]
  - title: design, coding, review and tests
    ids: ["PW.{1..9}"]
  - title: fixing weaknesses and finding their causes
    ids: ["RV.{1..3}"]
