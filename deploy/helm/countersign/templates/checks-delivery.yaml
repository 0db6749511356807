{{- /* Refuses values that cannot work with a signed Project, protected environments or bootstrap namespaces. This file renders nothing. */ -}}
{{- $project := .Values.project | default "" | fromYaml }}
{{- $signed := .Values.signedProject | default dict }}
{{- $environments := list }}
{{- range .Values.environments | default $project.environments }}
{{- if or (not .cluster) (eq (toString .cluster) (toString $.Values.cluster)) }}{{ $environments = append $environments . }}{{ end }}
{{- end }}

{{- if $signed.reference }}
{{- if .Values.project }}
{{- fail "project and signedProject.reference exclude each other: add --set project=null" }}
{{- end }}
{{- if not (or $signed.keys (contains "@sha256:" $signed.reference)) }}
{{- fail "signedProject.keys is empty, so anybody who may push could replace the Project: add the public key of its signer, or add @sha256:… to the reference" }}
{{- end }}
{{- if and (or $signed.minRelease $signed.name) (not $signed.keys) }}
{{- fail "signedProject.minRelease and signedProject.name require signedProject.keys: add the public key of the signer" }}
{{- end }}
{{- if contains "PRIVATE KEY" (toJson $signed.keys) }}
{{- fail "signedProject.keys contains a private key, which everybody who reads pods would see: use the public key" }}
{{- end }}
{{- if .Values.warnOnly }}
{{- fail "warnOnly is true, and the chart cannot see whether a signed Project denies: set warnOnly to false" }}
{{- end }}
{{- else if or $signed.keys $signed.minRelease $signed.name $signed.namespaceLists }}
{{- fail "signedProject has no effect without a reference: set signedProject.reference, or remove the other fields" }}
{{- end }}

{{- if include "countersign.isProtected" . }}
{{- range $environments }}
{{- $mode := .enforceRecord | default "deny" }}
{{- if kindIs "map" $mode }}{{ $mode = $mode.mode }}{{ end }}
{{- if and $.Values.warnOnly (has "record" (.require | default list)) (eq (toString $mode) "deny") }}
{{- fail (printf "warnOnly is true, and the environment %q denies objects without a record: write \"enforceRecord: warn\" there, or set warnOnly to false" .name) }}
{{- end }}
{{- end }}
{{- range $source := $project.recordSources }}
{{- with .folder }}
{{- $isMounted := hasPrefix "/state/" . }}
{{- range $.Values.extraVolumeMounts }}
{{- $isMounted = or $isMounted (hasPrefix (printf "%s/" (clean .mountPath)) (printf "%s/" (clean $source.folder))) }}
{{- end }}
{{- if not $isMounted }}
{{- fail (printf "the record source %q is on no volume of the pod: use an oci source, or mount it with extraVolumeMounts and name its absolute path" .) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $project.derived }}
{{- if and (regexMatch "\\." (toString .owner)) (not ($.Values.owners).resources) }}
{{- fail (printf "owners.resources is empty, so the server could not check the owner %q of the Project: list the resource of each owner under \"derived\"" .owner) }}
{{- end }}
{{- end }}
{{- $limit := toString ((.Values.resources).limits).memory }}
{{- $unit := get (dict "Mi" 1.0 "Gi" 1024.0 "M" 0.95 "G" 953.0) (regexFind "[A-Za-z]+$" $limit) }}
{{- if and $unit (lt (mulf (regexFind "^[0-9.]+" $limit | float64) $unit) 768.0) }}
{{- fail (printf "resources.limits.memory is %s, and a server with a protected environment requires 768Mi: raise it" $limit) }}
{{- end }}
{{- end }}
{{- range (.Values.owners).resources }}
{{- if has "secrets" .resources }}
{{- fail "owners.resources must not contain secrets: the server never reads the Secrets of others" }}
{{- end }}
{{- end }}
{{- range concat ((.Values.readBack).resources | default list) ((.Values.readBack).clusterResources | default list) }}
{{- if and (has "" .apiGroups) (or (has "secrets" .resources) (has "*" .resources)) }}
{{- fail "readBack must not contain secrets, or \"*\" of the group \"\": the server never reads the Secrets of others" }}
{{- end }}
{{- end }}

{{- range $namespace := .Values.bootstrapNamespaces }}
{{- if not $.Values.audit.everySeconds }}
{{- fail "bootstrapNamespaces are audited, and the audit is off: set audit.everySeconds, or move them to exemptNamespaces" }}
{{- end }}
{{- $hasRules := not $.Values.project }}
{{- range $environments }}
{{- $hasRules = or $hasRules (hasKey . "namespaceSelector") (hasKey . "namespacesFrom") }}
{{- range .namespaces }}{{ $hasRules = or $hasRules (regexMatch (printf "^%s$" (replace "*" ".*" (toString .))) $namespace) }}{{ end }}
{{- end }}
{{- if not $hasRules }}
{{- fail (printf "the bootstrap namespace %q has no environment, so no rule would audit it: add it to one in the Project, or move it to exemptNamespaces" $namespace) }}
{{- end }}
{{- end }}
