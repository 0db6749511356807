{{- $project := .Values.project | default "" | fromYaml -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
spec:
  serviceName: {{ .Values.name | quote }}
  replicas: {{ int .Values.replicas }}
  {{- if .Values.postgres.url }}
  # A replica that cannot start does not keep the others from starting.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  {{- end }}
  selector:
    matchLabels:
      {{- include "countersign.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "countersign.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- if or .Values.podAnnotations $project.ledger }}
      annotations:
        {{- with $project.ledger }}
        # The server reads "ledger" of the Project only at its start, so a change replaces the pods.
        countersign.dev/ledger-settings: {{ toJson . | sha256sum | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- end }}
    spec:
      serviceAccountName: {{ .Values.name | quote }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      priorityClassName: {{ .Values.priorityClass.existing | default .Values.name | quote }}
      terminationGracePeriodSeconds: 60 # time to answer open requests
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "affinity" }}
      {{- if $value }}
      {{ $key }}:
        {{- toYaml $value | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- if and .Values.postgres.url .Values.topologySpread.keys }}
      topologySpreadConstraints:
        {{- range .Values.topologySpread.keys }}
        - topologyKey: {{ quote . }}
          maxSkew: 1
          whenUnsatisfiable: {{ $.Values.topologySpread.whenUnsatisfiable }}
          labelSelector:
            matchLabels:
              {{- include "countersign.selector" $ | nindent 14 }}
        {{- end }}
      {{- end }}
      containers:
        - name: countersign
          image: {{ include "countersign.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            {{- include "countersign.args" . | trim | nindent 12 }}
          env:
            {{- include "countersign.env" . | trim | nindent 12 }}
          {{- with (.Values.variables).secret }}
          # A missing Secret must not stop the webhook. The server reports each variable that it lacks.
          envFrom: [{secretRef: {name: {{ quote . }}, optional: true}}]
          {{- end }}
          ports:
            - {name: https, containerPort: 8443}
            {{- if include "countersign.hasPublicPages" . }}
            - {name: ui, containerPort: {{ include "countersign.pagesPort" . }}}
            {{- end }}
          startupProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            privileged: false
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            {{- include "countersign.mounts" . | trim | nindent 12 }}
      volumes:
        {{- include "countersign.volumes" . | trim | nindent 8 }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.persistence.size }}}}
  {{- end }}
