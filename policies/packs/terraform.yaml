apiVersion: countersign.dev/v1alpha1
kind: Pack
name: terraform
description: Terraform plans destroy no data, and open nothing to the internet.
rules:
  - terraform.data-loss
  - terraform.open-ports
  - terraform.public-data
