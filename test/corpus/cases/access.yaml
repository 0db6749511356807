# Model-labelled. See ../README.md.
- places: {rule: rules.0}
  base: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: operator}, rules: [{apiGroups: [''], resources: [pods], verbs: [get, list, watch]}]}
  cases:
    service discovery: {rule: {resources: [pods, services, endpoints, nodes]}}
    metrics of nodes: {rule: {resources: [nodes/metrics]}}
    proxy of nodes: {breaks: [rbac.escalation], rule: {resources: [nodes/proxy]}}
    logs: {rule: {resources: [pods/log]}}
    events: {rule: {resources: [events], verbs: [create, patch]}}
    metrics endpoint: {top: {rules: [{nonResourceURLs: [/metrics, /healthz/*], verbs: [get]}]}}
    ingress controller: {breaks: [rbac.secrets], rule: {resources: [configmaps, secrets], verbs: [list, watch]}}
    one Secret: {rule: {resources: [secrets], resourceNames: [webhook-tls]}}
    secrets of another group: {rule: {apiGroups: [secretsmanager.aws.upbound.io], resources: [secrets]}}
    Secrets of one namespace: {top: {kind: Role, metadata: {namespace: shop}}, rule: {resources: [secrets]}}
    all verbs on its own kind: {breaks: [rbac.wildcard], rule: {apiGroups: [shop.example], resources: [carts], verbs: ['*']}}
    everything: {breaks: [rbac.wildcard, rbac.secrets, rbac.exec, rbac.escalation, rbac.admission, rbac.definitions, rbac.persistent-volumes, rbac.certificates], rule: {apiGroups: ['*'], resources: ['*'], verbs: ['*']}}
    web terminal: {breaks: [rbac.exec], rule: {resources: [pods/exec], verbs: [create]}}
    debugger: {breaks: [rbac.exec], rule: {resources: [pods/ephemeralcontainers], verbs: [patch]}}
    reads debug containers: {rule: {resources: [pods/ephemeralcontainers], verbs: [get]}}
    terminal in one namespace: {top: {kind: Role, metadata: {namespace: shop}}, rule: {resources: [pods/exec], verbs: [create]}}
    provisioner: {breaks: [rbac.persistent-volumes], rule: {resources: [persistentvolumes], verbs: [create, delete]}}
    claims: {rule: {resources: [persistentvolumeclaims], verbs: [create]}}
    tokens for all: {breaks: [rbac.escalation], rule: {resources: [serviceaccounts/token], verbs: [create]}}
    token for itself: {top: {kind: Role, metadata: {namespace: shop}}, rule: {resources: [serviceaccounts/token], verbs: [create], resourceNames: [operator]}}
    token reviews: {rule: {apiGroups: [authentication.k8s.io], resources: [tokenreviews], verbs: [create]}}
    impersonation: {breaks: [rbac.escalation], rule: {resources: [users, groups], verbs: [impersonate]}}
    binds any role: {breaks: [rbac.escalation], rule: {apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles], verbs: [bind]}}
    binds view: {rule: {apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles], verbs: [bind], resourceNames: [view]}}
    injects authorities: {breaks: [rbac.admission], rule: {apiGroups: [admissionregistration.k8s.io], resources: [validatingwebhookconfigurations], verbs: [update]}}
    patches its own webhook: {rule: {apiGroups: [admissionregistration.k8s.io], resources: [mutatingwebhookconfigurations], verbs: [patch], resourceNames: [operator]}}
    reads webhooks: {rule: {apiGroups: [admissionregistration.k8s.io], resources: [mutatingwebhookconfigurations]}}
    deletes policy bindings: {breaks: [rbac.admission], rule: {apiGroups: [admissionregistration.k8s.io], resources: [validatingadmissionpolicybindings], verbs: [delete]}}
    updates definitions: {breaks: [rbac.definitions], rule: {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions], verbs: [create, update]}}
    reads definitions: {rule: {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions]}}
    requests certificates: {rule: {apiGroups: [certificates.k8s.io], resources: [certificatesigningrequests], verbs: [create]}}
    approves for all signers: {breaks: [rbac.escalation, rbac.certificates], rule: {apiGroups: [certificates.k8s.io], resources: [signers], verbs: [approve]}}
    approves for kubelets: {breaks: [rbac.certificates], rule: {apiGroups: [certificates.k8s.io], resources: [signers], verbs: [approve], resourceNames: [kubernetes.io/kubelet-serving]}}
    signs for its own issuers: {rule: {apiGroups: [certificates.k8s.io], resources: [signers], verbs: [sign], resourceNames: [issuers.cert-manager.io/*]}}
- places: {role: roleRef, subject: subjects.0}
  base:
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: operator}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: operator}
    subjects: [{kind: ServiceAccount, name: operator, namespace: shop}]
  cases:
    own role: {}
    delegated authentication: {role: {name: 'system:auth-delegator'}}
    dashboard as administrator: {breaks: [rbac.cluster-admin], role: {name: cluster-admin}}
    role with a similar name: {role: {name: cluster-admin-reports}}
    edit everywhere: {breaks: [rbac.built-in-roles], role: {name: edit}}
    admin for the accounts of a namespace: {breaks: [rbac.built-in-roles], role: {name: admin}, subject: {kind: Group, name: 'system:serviceaccounts:ci', namespace: null}}
    edit in a namespace: {role: {name: edit}, top: {kind: RoleBinding, metadata: {namespace: shop}}}
    admin for people: {role: {name: admin}, subject: {kind: Group, name: platform, namespace: null}}
    default account: {breaks: [rbac.default-account], subject: {name: default}}
    own account in the default namespace: {subject: {namespace: default}}
    view for all users: {breaks: [rbac.everybody], role: {name: view}, subject: {kind: Group, name: 'system:authenticated', namespace: null}}
    anonymous: {breaks: [rbac.everybody], subject: {kind: User, name: 'system:anonymous', namespace: null}}
    public keys of tokens: {role: {name: 'system:service-account-issuer-discovery'}, subject: {kind: Group, name: 'system:unauthenticated', namespace: null}}
