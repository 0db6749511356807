{{- /* The arguments, variables and volumes of the server's pod. */ -}}

{{- define "countersign.args" }}
- serve
- --listen=0.0.0.0:8443
- --state=/state
- --in-cluster
- --namespace={{ .Release.Namespace }}
- --register
- --configuration={{ .Values.name }}
- --service={{ .Values.name }}
{{- range concat (.Values.exemptNamespaces | default list) (.Values.bootstrapNamespaces | default list) | uniq }}
- --exempt-namespace={{ . }}
{{- end }}
{{- range .Values.judgeKinds }}
- --judge-kind={{ . }}
{{- end }}
{{- if .Values.project }}
- --project=/etc/project/countersign.yaml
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
{{- if not (include "countersign.hasProject" .) }}
- {name: parameters, mountPath: /etc/countersign, readOnly: true}
{{- end }}
{{- if or .Values.project .Values.files }}
- {name: project, mountPath: /etc/project, readOnly: true}
{{- end }}
{{- if .Values.metrics.tokenSecret.name }}
- {name: metrics, mountPath: /etc/metrics, readOnly: true}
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
{{- with .Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}
