apiVersion: countersign.dev/v1alpha1
kind: Pack
name: network
description: Who can reach the applications, and whether the traffic is encrypted.
rules:
  - network.allowed-hosts
  - network.external-ips
  - network.gateway-tls
  - network.ingress-snippets
  - network.ingress-tls
  - network.load-balancer
  - network.mesh-mtls
  - network.namespace-policy
  - network.node-port
  - network.open-policy
  - network.wildcard-host
  - pod.host-ports
