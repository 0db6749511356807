apiVersion: v1
kind: Namespace
metadata:
  name: countersign
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: countersign
  namespace: countersign
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: countersign-parameters
  namespace: countersign
data:
  parameters.yaml: |
    images.registry:
      registries: [registry.example]
---
apiVersion: v1
kind: Service
metadata:
  name: countersign
  namespace: countersign
spec:
  selector: {app.kubernetes.io/name: countersign}
  ports:
    - {name: https, port: 443, targetPort: https}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: countersign
  namespace: countersign
spec:
  serviceName: countersign
  replicas: 1 # the ledger is SQLite, which allows one writer
  selector:
    matchLabels: {app.kubernetes.io/name: countersign}
  template:
    metadata:
      labels: {app.kubernetes.io/name: countersign}
    spec:
      serviceAccountName: countersign
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60 # time to answer open requests
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: countersign
          # a placeholder: replace it with the reference and digest of your image
          image: registry.example/countersign@sha256:0000000000000000000000000000000000000000000000000000000000000000
          args: [serve, --listen, "0.0.0.0:8443", --state, /state, --parameters, /etc/countersign/parameters.yaml]
          env:
            - {name: HOME, value: /state}
          ports:
            - {name: https, containerPort: 8443}
          livenessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
          startupProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 60
          resources:
            requests: {cpu: 250m, memory: 384Mi}
            limits: {cpu: "2", memory: 1Gi}
          securityContext:
            privileged: false
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: state, mountPath: /state}
            - {name: parameters, mountPath: /etc/countersign, readOnly: true}
      volumes:
        - name: parameters
          configMap: {name: countersign-parameters}
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
