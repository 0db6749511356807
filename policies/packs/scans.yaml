apiVersion: countersign.dev/v1alpha1
kind: Pack
name: scans
description: The security scans of GitLab succeeded, and found nothing serious.
rules:
  - scans.findings
