# The rules of a control are those that name it in their metadata, as nist-800-53:ID. Titles are our own words.
apiVersion: countersign.dev/v1alpha1
kind: Controls
name: nist-800-53
title: NIST SP 800-53 rev. 5
controls:
  - id: AC-5
    title: nobody approves their own change
    processes: [separation-of-duties]
    notCovered: duties other than deployments
  - id: AC-6
    title: programs and people have the least privilege
    notCovered: accounts outside of Kubernetes
  - id: AU-12
    title: deployment decisions produce audit records
    processes: [records]
    notCovered: all other events
  - id: CM-2
    title: the deployed versions are stated exactly
    notCovered: reviews of the baseline
  - id: CM-3
    title: changes are checked, approved and recorded
    processes: [policy-checks, approvals, records]
    notCovered: oversight by a change board
  - id: CM-5
    title: few can change the system
    notCovered: physical access, and access to repositories
  - id: CM-6
    title: settings follow a secure standard
    notCovered: settings of nodes and of the control plane
  - id: CM-7
    title: unneeded ports and functions are off
    notCovered: services on nodes
  - id: CM-8
    title: software components are listed
    notCovered: hardware, and software outside of images
  - id: CM-11
    title: software comes only from allowed sources
    notCovered: software on nodes and devices
  - id: CM-14
    title: only signed components are installed
    notCovered: firmware and software on nodes
  - id: IA-5
    title: credentials are protected
    notCovered: how credentials are issued and rotated
  - id: RA-5
    title: software is scanned for weaknesses
    notCovered: scans of nodes and networks
  - id: SC-6
    title: no application takes the resources of others
    notCovered: quotas of namespaces
  - id: SC-7
    title: the boundaries of the system are guarded
    notCovered: firewalls, and monitoring of traffic
  - id: SC-8
    title: transmitted data is protected
    notCovered: cipher strength
  - id: SC-39
    title: processes are isolated from each other
    notCovered: flaws of the kernel and the container runtime
  - id: SI-2
    title: known flaws are removed in time
    notCovered: updates of nodes, and tests of updates
  - id: SI-7
    title: changed software is detected before it runs
    notCovered: changes at run time
  - id: SR-4
    title: the origin of components is known
    notCovered: hardware and data
notCovered:
  - title: all enhancements, and the other controls of the families above
    ids: ["AC-{1..25}", "AU-{1..16}", "CM-{1..14}", "IA-{1..13}", "RA-{1..10}", "SC-{1..51}", "SI-{1..23}", "SR-{1..12}"]
  - title: training, assessment, contingency, incidents, maintenance and media
    ids: ["AT-{1..6}", "CA-{1..9}", "CP-{1..13}", "IR-{1..10}", "MA-{1..7}", "MP-{1..8}"]
  - title: premises, planning, programme management, personnel, privacy and acquisition
    ids: ["PE-{1..23}", "PL-{1..11}", "PM-{1..32}", "PS-{1..9}", "PT-{1..8}", "SA-{1..24}"]
