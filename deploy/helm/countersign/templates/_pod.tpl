{{- /* The arguments, variables and volumes of the server's pod. */ -}}

{{- define "countersign.args" }}
- serve
- --listen=[::]:8443
- --state=/state
- --in-cluster
- --namespace={{ .Release.Namespace }}
- --register
- --configuration={{ .Values.name }}
- --service={{ .Values.name }}
{{- range concat (.Values.exemptNamespaces | default list) (.Values.bootstrapNamespaces | default list) | uniq }}
- --exempt-namespace={{ . }}
{{- end }}
{{- range .Values.hosts }}
- {{ printf "--host=%s" . | quote }}
{{- end }}
{{- range .Values.judgeKinds }}
- --judge-kind={{ . }}
{{- end }}
{{- if .Values.project }}
- --project=/etc/project/countersign.yaml
{{- if .Values.revision }}
- --revision-file=/etc/project/countersign.revision
{{- end }}
{{- else if (.Values.signedProject).reference }}
{{- with .Values.signedProject }}
- {{ printf "--project=%s" .reference | quote }}
{{- range .keys }}
- {{ printf "--project-key=%s" . | quote }}
{{- end }}
{{- with .minRelease }}
- --project-min-release={{ int . }}
{{- end }}
{{- with .name }}
- {{ printf "--project-name=%s" . | quote }}
{{- end }}
{{- end }}
{{- else }}
- --parameters=/etc/countersign/parameters.yaml
{{- end }}
- --refresh={{ int .Values.refreshSeconds }}
{{- range (.Values.registries).privateHosts }}
- {{ printf "--allow-private=%s" . | quote }}
{{- end }}
{{- range (.Values.registries).tokenServices }}
- {{ printf "--token-service=%s" . | quote }}
{{- end }}
{{- if and .Values.warnOnly (not .Values.project) }}
- --warn
{{- end }}
{{- with .Values.cluster }}
- {{ printf "--cluster=%s" . | quote }}
{{- end }}
{{- with .Values.postgres.url }}
- {{ printf "--ledger=%s" . | quote }}
{{- end }}
{{- if include "countersign.hasSecret" . }}
- --secret={{ .Values.name }}-keys
{{- end }}
{{- if .Values.audit.everySeconds }}
- --audit-every={{ int .Values.audit.everySeconds }}
{{- range .Values.audit.without }}
- --audit-without={{ . }}
{{- end }}
{{- end }}
{{- if .Values.metrics.tokenSecret.name }}
- --metrics-token-file=/etc/metrics/token
{{- end }}
{{- if (.Values.clientCa).configMap }}
- --client-ca=/etc/client-ca/ca.crt
{{- range .Values.clientCa.names }}
- {{ printf "--client-name=%s" . | quote }}
{{- end }}
{{- else if (.Values.clientCa).names }}
{{- fail "clientCa.names has no effect without a CA: set clientCa.configMap, or remove the names" }}
{{- end }}
{{- if (.Values.ui).enabled }}
{{- with .Values.ui }}
- --ui-listen={{ empty .url | ternary "127.0.0.1" "[::]" }}:{{ include "countersign.pagesPort" $ }}
{{- with .url }}
- --ui-url={{ . }}
{{- end }}
{{- if .behindProxy }}
- --ui-behind-proxy
{{- end }}
{{- if .tlsSecret }}
- --ui-cert=/etc/ui-tls/tls.crt
- --ui-key=/etc/ui-tls/tls.key
{{- end }}
{{- if (.sessionSecret).name }}
- --ui-secret-file=/etc/ui-session/secret
{{- end }}
{{- end }}
{{- end }}
{{- range .Values.extraArgs }}
- {{ quote . }}
{{- end }}
{{- end }}

{{- define "countersign.env" }}
- {name: HOME, value: /state}
- {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
- {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
{{- with .Values.postgres.passwordSecret }}
{{- if and .name $.Values.postgres.url }}
- {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: {{ quote .name }}, key: {{ quote .key }}}}}
{{- end }}
{{- end }}
{{- if (.Values.registries).credentialsSecret }}
- {name: DOCKER_CONFIG, value: /etc/registries}
{{- end }}
{{- with (.Values.registries).workloadIdentity }}
{{- with (.aws).roleArn }}
- {name: AWS_ROLE_ARN, value: {{ quote . }}}
- {name: AWS_WEB_IDENTITY_TOKEN_FILE, value: /var/run/secrets/countersign/aws}
{{- end }}
{{- if or (.azure).clientId (.azure).tenantId }}
- {name: AZURE_CLIENT_ID, value: {{ required "registries.workloadIdentity.azure requires clientId" .azure.clientId | quote }}}
- {name: AZURE_TENANT_ID, value: {{ required "registries.workloadIdentity.azure requires tenantId" .azure.tenantId | quote }}}
- {name: AZURE_FEDERATED_TOKEN_FILE, value: /var/run/secrets/countersign/azure}
{{- end }}
{{- if .gke }}
- {name: GCE_METADATA_HOST, value: metadata.google.internal}
{{- end }}
{{- end }}
{{- with .Values.proxy }}
{{- if and .url (.urlSecret).name }}
{{- fail "proxy.url and proxy.urlSecret exclude each other: set one of them" }}
{{- end }}
{{- if or .url (.urlSecret).name }}
{{- if .url }}
- {name: HTTPS_PROXY, value: {{ quote .url }}}
{{- else }}
- {name: HTTPS_PROXY, valueFrom: {secretKeyRef: {name: {{ quote .urlSecret.name }}, key: {{ .urlSecret.key | default "url" | quote }}}}}
{{- end }}
- {name: HTTP_PROXY, value: "$(HTTPS_PROXY)"}
- {name: NO_PROXY, value: {{ concat (list "$(KUBERNETES_SERVICE_HOST)" ".svc" ".cluster.local" "metadata.google.internal" "169.254.169.254") (.noProxy | default list) | join "," | quote }}}
{{- end }}
{{- end }}
{{- if (.Values.ui).enabled }}
{{- if (.Values.ui.loginSecret).name }}
- {name: COUNTERSIGN_LOGIN_SECRET_FILE, value: /etc/ui-login/secret}
{{- end }}
{{- if (.Values.ui.loginCa).name }}
- {name: NODE_EXTRA_CA_CERTS, value: /etc/ui-ca/ca.crt}
{{- end }}
{{- end }}
{{- range $name, $value := .Values.otel }}
- {name: {{ $name }}, value: {{ kindIs "string" $value | ternary $value (toJson $value) | toJson }}}
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "countersign.mounts" }}
- {name: state, mountPath: /state}
- {name: tmp, mountPath: /tmp}
- {name: api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
{{- if (.Values.registries).credentialsSecret }}
- {name: registries, mountPath: /etc/registries, readOnly: true}
{{- end }}
{{- if include "countersign.cloudTokens" . }}
- {name: cloud-access, mountPath: /var/run/secrets/countersign, readOnly: true}
{{- end }}
{{- if not (include "countersign.hasProject" .) }}
- {name: parameters, mountPath: /etc/countersign, readOnly: true}
{{- end }}
{{- if or .Values.project .Values.files }}
- {name: project, mountPath: /etc/project, readOnly: true}
{{- end }}
{{- if .Values.metrics.tokenSecret.name }}
- {name: metrics, mountPath: /etc/metrics, readOnly: true}
{{- end }}
{{- if (.Values.clientCa).configMap }}
- {name: client-ca, mountPath: /etc/client-ca, readOnly: true}
{{- end }}
{{- range include "countersign.pagesVolumes" . | fromYamlArray }}
- {name: {{ .name }}, mountPath: /etc/{{ .name }}, readOnly: true}
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "countersign.volumes" }}
{{- if not .Values.persistence.enabled }}
- {name: state, emptyDir: {}}
{{- end }}
- {name: tmp, emptyDir: {}}
# Only the server's container gets the token, and an injected sidecar does not.
- name: api-access
  projected:
    sources:
      - serviceAccountToken: {path: token, expirationSeconds: 3600}
      - configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}
{{- with include "countersign.cloudTokens" . }}
- name: cloud-access
  projected:
    sources:
      {{- . | trim | nindent 6 }}
{{- end }}
{{- with (.Values.registries).credentialsSecret }}
- name: registries
  secret: {secretName: {{ quote . }}, items: [{key: .dockerconfigjson, path: config.json}]}
{{- end }}
{{- if not (include "countersign.hasProject" .) }}
- name: parameters
  configMap: {name: {{ .Values.name }}-parameters}
{{- end }}
{{- if or .Values.project .Values.files }}
- name: project
  configMap:
    name: {{ .Values.name }}-project
    items:
      {{- if .Values.project }}
      - {key: countersign.yaml, path: countersign.yaml}
      {{- if .Values.revision }}
      - {key: countersign.revision, path: countersign.revision}
      {{- end }}
      {{- end }}
      {{- range $path, $_ := .Values.files }}
      - {key: {{ include "countersign.fileKey" $path | quote }}, path: {{ quote $path }}}
      {{- end }}
{{- end }}
{{- with .Values.metrics.tokenSecret }}
{{- if .name }}
- name: metrics
  secret: {secretName: {{ quote .name }}, items: [{key: {{ quote .key }}, path: token}]}
{{- end }}
{{- end }}
{{- if (.Values.clientCa).configMap }}
- name: client-ca
  configMap: {name: {{ quote .Values.clientCa.configMap }}, items: [{key: {{ .Values.clientCa.key | default "ca.crt" | quote }}, path: ca.crt}]}
{{- end }}
{{- include "countersign.pagesVolumes" . }}
{{- with .Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- /* The volumes of the web UI. Each is mounted at /etc/NAME. */ -}}
{{- define "countersign.pagesVolumes" }}
{{- if (.Values.ui).enabled }}
{{- with .Values.ui }}
{{- with .tlsSecret }}
- name: ui-tls
  secret: {secretName: {{ quote . }}}
{{- end }}
{{- if (.sessionSecret).name }}
- name: ui-session
  secret: {secretName: {{ quote .sessionSecret.name }}, items: [{key: {{ .sessionSecret.key | default "secret" | quote }}, path: secret}]}
{{- end }}
{{- if (.loginSecret).name }}
- name: ui-login
  secret: {secretName: {{ quote .loginSecret.name }}, items: [{key: {{ .loginSecret.key | default "client-secret" | quote }}, path: secret}]}
{{- end }}
{{- if (.loginCa).name }}
- name: ui-ca
  configMap: {name: {{ quote .loginCa.name }}, items: [{key: {{ .loginCa.key | default "ca.crt" | quote }}, path: ca.crt}]}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The tokens that clouds exchange for their own. The chart mounts them itself, so the pods start without a cloud's mutating webhook. */ -}}
{{- define "countersign.cloudTokens" }}
{{- with (.Values.registries).workloadIdentity }}
{{- if (.aws).roleArn }}
- serviceAccountToken: {path: aws, audience: sts.amazonaws.com, expirationSeconds: 3600}
{{- end }}
{{- if (.azure).clientId }}
- serviceAccountToken: {path: azure, audience: "api://AzureADTokenExchange", expirationSeconds: 3600}
{{- end }}
{{- end }}
{{- end }}
