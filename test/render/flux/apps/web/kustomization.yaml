resources: [release.yaml]
configurations: [names.yaml]
configMapGenerator:
  - name: values
    files: [values.yaml=../../shared.yaml]
