apiVersion: v1
kind: ConfigMap
metadata: { name: overlay }
data: { a: b }
