apiVersion: v1
kind: ConfigMap
metadata: {name: token}
data:
  token: {{ randAlphaNum 20 }}
