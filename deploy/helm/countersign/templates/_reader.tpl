{{- /* The resources that the server reads back, and the protected namespaces in which it does so. */ -}}

{{- /* The built-in resources with a namespace that an approved set may name, by API group. Secrets are left out. */ -}}
{{- define "countersign.readInNamespaces" -}}
"": [pods, services, configmaps, serviceaccounts, persistentvolumeclaims, replicationcontrollers, resourcequotas, limitranges, endpoints, podtemplates]
apps: [deployments, statefulsets, daemonsets, replicasets]
batch: [jobs, cronjobs]
autoscaling: [horizontalpodautoscalers]
networking.k8s.io: [ingresses, networkpolicies]
policy: [poddisruptionbudgets]
rbac.authorization.k8s.io: [roles, rolebindings]
coordination.k8s.io: [leases]
discovery.k8s.io: [endpointslices]
resource.k8s.io: [resourceclaims, resourceclaimtemplates]
{{- end }}

{{- /* The same for resources without a namespace. */ -}}
{{- define "countersign.readInCluster" -}}
"": [namespaces, persistentvolumes]
rbac.authorization.k8s.io: [clusterroles, clusterrolebindings]
admissionregistration.k8s.io: [validatingwebhookconfigurations, mutatingwebhookconfigurations, validatingadmissionpolicies, validatingadmissionpolicybindings, mutatingadmissionpolicies, mutatingadmissionpolicybindings]
apiregistration.k8s.io: [apiservices]
flowcontrol.apiserver.k8s.io: [flowschemas, prioritylevelconfigurations]
node.k8s.io: [runtimeclasses]
resource.k8s.io: [deviceclasses]
scheduling.k8s.io: [priorityclasses]
storage.k8s.io: [csidrivers, volumeattributesclasses]
{{- end }}

{{- /* Not empty if a label selector selects the labels. Takes "selector" and "labels". */ -}}
{{- define "countersign.selects" -}}
{{- $isSelected := true }}
{{- range $key, $value := .selector.matchLabels }}
{{- $isSelected = and $isSelected (hasKey $.labels $key) (eq (get $.labels $key) (toString $value)) }}
{{- end }}
{{- range .selector.matchExpressions }}
{{- $isAmong := and (hasKey $.labels .key) (or (not .values) (has (get $.labels .key) (toStrings .values))) }}
{{- $isSelected = and $isSelected (eq $isAmong (has .operator (list "In" "Exists"))) }}
{{- end }}
{{- if $isSelected }}true{{ end }}
{{- end }}

{{- /*
Not empty if a namespace belongs to an environment that requires a record. Takes "environments", "name" and "labels".
The order is the server's: exact name, the longest pattern, a label selector, "*".
*/ -}}
{{- define "countersign.protects" -}}
{{- $best := 0 }}
{{- $isProtected := false }}
{{- range .environments }}
{{- $rank := 0 }}
{{- if and (hasKey . "namespaceSelector") (include "countersign.selects" (dict "selector" .namespaceSelector "labels" $.labels)) }}{{ $rank = 2 }}{{ end }}
{{- range toStrings (.namespaces | default list) }}
{{- if eq . $.name }}{{ $rank = 1000 }}
{{- else if regexMatch (printf "^%s$" (replace "*" ".*" .)) $.name }}{{ $rank = max $rank (eq . "*" | ternary 1 (add 2 (len .))) }}
{{- end }}
{{- end }}
{{- if gt (int $rank) (int $best) }}{{ $best = $rank }}{{ $isProtected = has "record" (.require | default list) }}{{ end }}
{{- end }}
{{- if $isProtected }}true{{ end }}
{{- end }}

{{- /*
The namespaces that get a RoleBinding, as a YAML list. If Helm itself talks to the cluster, these are the protected namespaces that exist.
Otherwise they are those that the Project names exactly. readBack.namespaces adds to both.
*/ -}}
{{- define "countersign.readNamespaces" -}}
{{- $environments := list }}
{{- range .Values.environments | default (.Values.project | default "" | fromYaml).environments }}
{{- if or (not .cluster) (eq (toString .cluster) (toString $.Values.cluster)) }}{{ $environments = append $environments . }}{{ end }}
{{- end }}
{{- $named := (.Values.readBack).namespaces | default list }}
{{- $found := list }}
{{- if lookup "v1" "Namespace" "" "kube-system" }}
{{- range (lookup "v1" "Namespace" "" "").items }}
{{- $namespace := dict "environments" $environments "name" .metadata.name "labels" (.metadata.labels | default dict) }}
{{- if and (not .metadata.deletionTimestamp) (or (has .metadata.name $named) (include "countersign.protects" $namespace)) }}{{ $found = append $found .metadata.name }}{{ end }}
{{- end }}
{{- else }}
{{- $found = $named }}
{{- range $environments }}
{{- if has "record" (.require | default list) }}
{{- range toStrings (.namespaces | default list) }}{{ if not (contains "*" .) }}{{ $found = append $found . }}{{ end }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- range concat (list "kube-system" .Release.Namespace) (.Values.exemptNamespaces | default list) (.Values.bootstrapNamespaces | default list) }}
{{- if not (has . $named) }}{{ $found = without $found . }}{{ end }}
{{- end }}
{{- toYaml ($found | uniq | sortAlpha) }}
{{- end }}

{{- /*
Not empty while Helm replaces a server that protects an environment and reads nothing back. That server would deny the RoleBindings, and so
stop the upgrade. Its ClusterRole has the StorageClasses, and it has no ClusterRole for reading.
*/ -}}
{{- define "countersign.bindsLater" -}}
{{- $role := lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" .Values.name }}
{{- if and (contains "storageclasses" (toJson $role.rules)) (not (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" (printf "%s-reader" .Values.name))) }}true{{ end }}
{{- end }}
