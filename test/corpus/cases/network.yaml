# Model-labelled. See ../README.md.
- places: &places {spec: spec, metadata: metadata}
  base: {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: web}, ports: [{port: 443, targetPort: 8443}]}}
  cases:
    inside the cluster: {}
    headless: {spec: {clusterIP: None}}
    node port: {breaks: [network.node-port], spec: {type: NodePort}}
    public balancer: {breaks: [network.load-balancer], spec: {type: LoadBalancer}}
    balancer for an office: {spec: {type: LoadBalancer, loadBalancerSourceRanges: [203.0.113.0/24]}}
    internal at AWS: {spec: {type: LoadBalancer}, metadata: {annotations: {service.beta.kubernetes.io/aws-load-balancer-scheme: internal}}}
    internal at Google: {spec: {type: LoadBalancer}, metadata: {annotations: {networking.gke.io/load-balancer-type: Internal}}}
    not internal at Azure: {breaks: [network.load-balancer], spec: {type: LoadBalancer}, metadata: {annotations: {service.beta.kubernetes.io/azure-load-balancer-internal: 'false'}}}
    external address: {breaks: [network.external-ips], spec: {externalIPs: [203.0.113.7]}}
    empty list of addresses: {spec: {externalIPs: []}}
- places: {rule: spec.rules.0, tls: spec.tls.0, spec: spec, metadata: metadata}
  base:
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata: {name: web, namespace: shop}
    spec:
      tls: [{hosts: [www.shop.example], secretName: web-tls}]
      rules: [{host: www.shop.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
  cases:
    with a certificate: {}
    without TLS: {breaks: [network.ingress-tls], spec: {tls: null}}
    certificate of another host: {breaks: [network.ingress-tls], rule: {host: api.shop.example}}
    wildcard certificate: {tls: {hosts: ['*.shop.example']}}
    wildcard route: {breaks: [network.wildcard-host], rule: {host: '*.shop.example'}, tls: {hosts: ['*.shop.example']}}
    host of another team: {breaks: [network.allowed-hosts], rule: {host: www.myshop.example}, tls: {hosts: [www.myshop.example]}}
    snippet: {breaks: [network.ingress-snippets], metadata: {annotations: {nginx.ingress.kubernetes.io/configuration-snippet: 'expires 1h;'}}}
    ordinary annotation: {metadata: {annotations: {nginx.ingress.kubernetes.io/proxy-body-size: 8m}}}
- places: *places
  base: {apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: web, namespace: shop}, spec: {gatewayClassName: envoy}}
  cases:
    HTTPS listener: {spec: {listeners: [&https {name: https, hostname: www.shop.example, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: web}]}}]}}
    only HTTP: {breaks: [network.gateway-tls], spec: {listeners: [&http {name: http, hostname: www.shop.example, port: 80, protocol: HTTP}]}}
    HTTP for redirects: {spec: {listeners: [*https, *http]}}
    route of the team: {top: {kind: HTTPRoute}, spec: {gatewayClassName: null, parentRefs: [{name: web}], hostnames: [api.shop.example]}}
    foreign route: {breaks: [network.allowed-hosts], top: {kind: HTTPRoute}, spec: {gatewayClassName: null, parentRefs: [{name: web}], hostnames: [login.bank.example]}}
- places: *places
  base: {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: web, namespace: shop}, spec: {podSelector: {}, policyTypes: [Ingress]}}
  cases:
    deny all: {}
    allow all: {breaks: [network.open-policy], spec: {ingress: [{}]}}
    whole internet: {breaks: [network.open-policy], spec: {ingress: [{from: [{ipBlock: {cidr: 0.0.0.0/0}}]}]}}
    same namespace: {spec: {ingress: [{from: [{podSelector: {}}]}]}}
    open egress: {spec: {policyTypes: [Ingress, Egress], egress: [{}]}}
- places: *places
  base: {apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default, namespace: shop}, spec: {mtls: {mode: STRICT}}}
  cases:
    strict: {}
    permissive: {breaks: [network.mesh-mtls], spec: {mtls: {mode: PERMISSIVE}}}
    one open port: {breaks: [network.mesh-mtls], spec: {selector: {matchLabels: {app: web}}, portLevelMtls: {'9090': {mode: DISABLE}}}}
- places: *places
  base: {apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: web, namespace: shop}, spec: {host: web.shop.svc.cluster.local}}
  cases:
    only balancing: {spec: {trafficPolicy: {loadBalancer: {simple: LEAST_REQUEST}}}}
    mutual client: {spec: {trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}}}
    plain client: {breaks: [network.mesh-mtls], spec: {trafficPolicy: {tls: {mode: DISABLE}}}}
