{{- /* Refuses values that cannot work. values.schema.json has already checked the type of each value. This file renders nothing. */ -}}
{{- $project := .Values.project | default "" | fromYaml }}
{{- $ledger := $project.ledger | default dict }}
{{- $files := .Values.files | default dict }}

{{- if not .Values.image.repository }}
{{- fail "image.repository is missing: build an image with deploy/build-image.sh, push it, and set image.repository and image.digest" }}
{{- end }}
{{- if not (or .Values.image.digest .Values.image.tag) }}
{{- fail "image.digest is missing: set it to the digest that your registry reported, or set image.tag" }}
{{- end }}
{{- if eq .Release.Namespace "default" }}
{{- fail "the namespace is \"default\", and the webhook evaluates nothing in its own namespace: install with --namespace countersign" }}
{{- end }}

{{- if and .Values.project (ne (toString $project.kind) "Project") }}
{{- fail (printf "project must be the text of a countersign.yaml (%s): use --set-file project=countersign.yaml" ($project.Error | default "it lacks kind: Project")) }}
{{- end }}
{{- if and (include "countersign.hasProject" .) .Values.parameters }}
{{- fail "parameters has no effect with a Project: move them to the packs of the Project, and add --set parameters=null" }}
{{- end }}
{{- if hasKey $files "countersign.yaml" }}
{{- fail "files must not contain countersign.yaml: set the value project instead" }}
{{- end }}
{{- if and (or $project.include $project.minimums) (or .Values.warnOnly (not .Values.environments)) }}
{{- fail "the chart cannot resolve include and minimums: set project to the output of countersign render countersign.yaml, or use countersign install" }}
{{- end }}
{{- range $project.environments }}
{{- if and .cluster (not $.Values.cluster) }}
{{- fail (printf "cluster is missing, and the environment %q of the Project belongs to the cluster %q: set cluster to the name of this cluster" .name .cluster) }}
{{- end }}
{{- end }}
{{- if and .Values.warnOnly .Values.project }}
{{- if eq (toString ($project.unmapped | default "deny")) "deny" }}
{{- fail "warnOnly is true, and the Project denies objects of no environment: write \"unmapped: warn\" in the Project, or set warnOnly to false" }}
{{- end }}
{{- range $environment := $project.environments }}
{{- $modes := concat (list (.enforce | default "deny")) (values (.rules | default dict)) }}
{{- range .packs }}{{ $modes = append $modes .enforce }}{{ end }}
{{- range $mode := $modes }}
{{- if kindIs "map" $mode }}{{ $mode = $mode.mode }}{{ end }}
{{- if and (eq (toString $mode) "deny") (or (not $environment.cluster) (eq (toString $environment.cluster) $.Values.cluster)) }}
{{- fail (printf "warnOnly is true, and the environment %q of the Project denies: write \"enforce: warn\" there, or set warnOnly to false" $environment.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if not (or $project.policies (.Values.signedProject).reference (regexMatch "(^| )(--policy|-p)([ =]|$)" (join " " .Values.extraArgs))) }}
{{- range keys $files | sortAlpha }}
{{- if hasSuffix ".rego" . }}
{{- fail (printf "nothing loads the rule %q of files: name it under \"policies\" of a Project, or add --policy=/etc/project/%s to extraArgs" . .) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $project.policies }}
{{- $path := toString .path }}
{{- $isPresent := or (hasPrefix "oci://" $path) (isAbs $path) (eq (clean $path) ".") }}
{{- range keys $files }}
{{- $isPresent = or $isPresent (hasPrefix (printf "%s/" (clean $path)) (printf "%s/" .)) }}
{{- end }}
{{- if not $isPresent }}
{{- fail (printf "the Project names the policies %q, and files has nothing there: add them to files, or use an oci:// bundle" $path) }}
{{- end }}
{{- end }}
{{- if and $project.inventory (not .Values.inventory.resources) }}
{{- fail "inventory.resources is empty, and the Project has an inventory: list the resource of each of its kinds" }}
{{- end }}
{{- range .Values.inventory.resources }}
{{- if has "secrets" .resources }}
{{- fail "inventory.resources must not contain secrets: the server never reads the Secrets of others" }}
{{- end }}
{{- end }}

{{- if and (gt (int .Values.replicas) 1) (not .Values.postgres.url) }}
{{- if include "countersign.isProtected" . }}
{{- fail "replicas with separate ledgers would disagree about the approved sets in force: set postgres.url, or set replicas to 1" }}
{{- end }}
{{- fail "more than one replica requires a ledger in PostgreSQL: set postgres.url, or set replicas to 1" }}
{{- end }}
{{- /* `lookup` finds objects only if Helm itself talks to the cluster. */}}
{{- if lookup "v1" "Namespace" "" "kube-system" }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Values.name }}
{{- if ne (eq .spec.podManagementPolicy "Parallel") (not (empty $.Values.postgres.url)) }}
{{- fail "an upgrade cannot add or remove postgres.url, because records do not move between a volume and PostgreSQL: uninstall, back up and delete the volumes, and install again" }}
{{- end }}
{{- end }}
{{- end }}
{{- if and $ledger.url (not .Values.postgres.url) }}
{{- fail "postgres.url is missing, and the Project has ledger.url: set postgres.url to the same database" }}
{{- end }}
{{- if not (regexMatch "^$|^postgres(ql)?://" .Values.postgres.url) }}
{{- fail "postgres.url must be a URL such as postgres://countersign@db.example/ledger?sslmode=verify-full" }}
{{- end }}
{{- if regexMatch "^[a-z]+://[^/@]*:[^/]*@|[?&]password=" .Values.postgres.url }}
{{- fail "postgres.url contains a password, which everybody who reads pods would see: put it into a Secret, and set postgres.passwordSecret.name" }}
{{- end }}
{{- range regexFindAll "[@/,][a-z0-9.-]+\\.svc([.:/?]|$)" (replace "," ":," .Values.postgres.url) -1 }}
{{- $namespace := regexReplaceAll "\\.svc.?$" . "" | splitList "." | last }}
{{- if not (has $namespace (concat (list $.Release.Namespace "kube-system") ($.Values.exemptNamespaces | default list) ($.Values.bootstrapNamespaces | default list))) }}
{{- fail (printf "the database runs in the namespace %q, so the webhook would refuse its pods while it is down: add that namespace to exemptNamespaces" $namespace) }}
{{- end }}
{{- end }}
{{- if and $ledger.spool (not (isAbs (toString $ledger.spool))) }}
{{- fail "ledger.spool of the Project is in a read-only folder of the pod: set it to /state/spool" }}
{{- end }}
{{- if not .Values.persistence.enabled }}
{{- if not .Values.postgres.url }}
{{- fail "persistence.enabled is false, so each restart would lose the ledger: set it to true, or set postgres.url" }}
{{- end }}
{{- if or (ne (toString $project.inputs) "none") (eq (toString $ledger.onFailure) "spool") }}
{{- fail "persistence.enabled is false, so each restart would lose the inputs for replay and the spool: set it to true, or use a Project with \"inputs: none\" and no spool" }}
{{- end }}
{{- end }}

{{- $audited := list }}
{{- range include "countersign.audited" . | fromYaml }}{{ $audited = concat $audited . }}{{ end }}
{{- range .Values.audit.without }}
{{- if not (has . $audited) }}
{{- fail (printf "audit.without names %q, which the audit does not read: use one of %s" . (join ", " $audited)) }}
{{- end }}
{{- end }}

{{- if .Values.metrics.serviceMonitor.enabled }}
{{- if not .Values.metrics.tokenSecret.name }}
{{- fail "the ServiceMonitor requires a token for /metrics: put one into a Secret, and set metrics.tokenSecret.name" }}
{{- end }}
{{- if not (or (include "countersign.hasSecret" .) .Values.metrics.serviceMonitor.tlsConfig) }}
{{- fail "the ServiceMonitor requires the CA of the server: set keysInSecret to true, or set metrics.serviceMonitor.tlsConfig" }}
{{- end }}
{{- end }}

{{- if hasKey (.Values.podLabels | default dict) "app.kubernetes.io/name" }}
{{- fail "podLabels must not contain app.kubernetes.io/name, which selects the pods: set the value name instead" }}
{{- end }}
{{- $values := dict "--state" "persistence" "--ledger" "postgres.url" "--project" "project" "--project-key" "signedProject.keys" "--project-min-release" "signedProject.minRelease" "--project-name" "signedProject.name" "--parameters" "parameters" "--warn" "warnOnly" "--cluster" "cluster" "--refresh" "refreshSeconds" "--secret" "keysInSecret" "--audit-every" "audit.everySeconds" "--metrics-token-file" "metrics.tokenSecret" "--configuration" "name" "--service" "name" }}
{{- range .Values.extraArgs }}
{{- $flag := splitList "=" . | first }}
{{- if hasKey $values $flag }}
{{- fail (printf "extraArgs must not contain %s: set the value %s instead" $flag (get $values $flag)) }}
{{- end }}
{{- end }}
