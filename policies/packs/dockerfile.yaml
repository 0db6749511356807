apiVersion: countersign.dev/v1alpha1
kind: Pack
name: dockerfile
description: Images are built from known parts, without credentials, and do not start as root.
rules:
  - dockerfile.base-image
  - dockerfile.download
  - dockerfile.secrets
  - dockerfile.user
