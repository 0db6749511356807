namespace: east
resources: [../base]
