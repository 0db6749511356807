{{- /* The labels that select the pods. A StatefulSet cannot change them. */ -}}
{{- define "countersign.selector" -}}
app.kubernetes.io/name: {{ .Values.name | quote }}
{{- end }}

{{- /* Name and labels of an object without a namespace. */ -}}
{{- define "countersign.clusterMetadata" -}}
name: {{ .Values.name | quote }}
labels:
  {{- include "countersign.selector" . | nindent 2 }}
{{- end }}

{{- /* Namespace, name and labels. The labels come last, so that a template can add more. */ -}}
{{- define "countersign.metadata" -}}
namespace: {{ .Release.Namespace | quote }}
{{ include "countersign.clusterMetadata" . }}
{{- end }}

{{- define "countersign.image" -}}
{{- with .Values.image }}{{ .repository }}{{ with .tag }}:{{ . }}{{ end }}{{ with .digest }}@{{ . }}{{ end }}{{ end }}
{{- end }}

{{- /* Not empty if the server keeps its CA and keys in the Secret. */ -}}
{{- define "countersign.hasSecret" -}}
{{- if or .Values.keysInSecret .Values.postgres.url }}true{{ end }}
{{- end }}

{{- /* The key of a file in the ConfigMap. A key cannot contain a slash. */ -}}
{{- define "countersign.fileKey" -}}
{{- . | replace "/" "__" }}
{{- end }}

{{- define "countersign.subjects" -}}
subjects:
  - kind: ServiceAccount
    name: {{ .Values.name | quote }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}

{{- /* The resources that the audit lists, by API group. */ -}}
{{- define "countersign.audited" -}}
"": [pods, podtemplates, replicationcontrollers, persistentvolumes, serviceaccounts, configmaps, services]
apps: [deployments, replicasets, statefulsets, daemonsets, controllerrevisions]
batch: [jobs, cronjobs]
rbac.authorization.k8s.io: [roles, clusterroles, rolebindings, clusterrolebindings]
networking.k8s.io: [ingresses, networkpolicies]
{{- end }}

{{- /* An upgrade with --reuse-values lacks the values that its release did not have. Parentheses let a template read them all the same. */ -}}
{{- /* Not empty if the server has a Project. */ -}}
{{- define "countersign.hasProject" -}}
{{- if or .Values.project (.Values.signedProject).reference }}true{{ end }}
{{- end }}

{{- /* Not empty if an environment of this cluster requires a record. The chart cannot read a signed Project, so that one always counts. */ -}}
{{- define "countersign.isProtected" -}}
{{- if (.Values.signedProject).reference }}true{{ end }}
{{- range .Values.environments | default (.Values.project | default "" | fromYaml).environments }}
{{- if and (has "record" (.require | default list)) (or (not .cluster) (eq (toString .cluster) (toString $.Values.cluster))) }}true{{ end }}
{{- end }}
{{- end }}

{{- /* What the environments of this cluster read from the API server: the labels of namespaces, and ConfigMaps by their namespace. */ -}}
{{- define "countersign.projectReads" -}}
{{- $reads := dict "namespaces" (not (empty (.Values.signedProject).reference)) "configMaps" dict }}
{{- range (.Values.signedProject).namespaceLists }}
{{- $_ := set $reads.configMaps .namespace (append (get $reads.configMaps .namespace | default list) .name | uniq) }}
{{- end }}
{{- range .Values.environments | default (.Values.project | default "" | fromYaml).environments }}
{{- if or (not .cluster) (eq (toString .cluster) (toString $.Values.cluster)) }}
{{- if hasKey . "namespaceSelector" }}{{ $_ := set $reads "namespaces" true }}{{ end }}
{{- with (.namespacesFrom).configMap }}
{{- $_ := set $reads.configMaps .namespace (append (get $reads.configMaps .namespace | default list) .name | uniq) }}
{{- end }}
{{- end }}
{{- end }}
{{- toYaml $reads }}
{{- end }}

{{- /* Not empty if other machines can reach the web UI. */ -}}
{{- define "countersign.hasPublicPages" -}}
{{- if and (.Values.ui).enabled (.Values.ui).url }}true{{ end }}
{{- end }}

{{- define "countersign.pagesPort" -}}
{{- int ((.Values.ui).port | default 8080) }}
{{- end }}
