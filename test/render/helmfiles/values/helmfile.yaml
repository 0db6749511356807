templates:
  common: &common
    chart: ../chart
    missingFileHandler: Warn
    values:
      - "{{ .Release.Name }}.yaml"
      - absent.yaml
  labelled:
    namespace: shop
    labels: { tier: front }
    values: [{ inherited: true, order: template }]
    set: [{ name: left, value: out }]
releases:
  - name: anchored
    <<: *common
    namespace: one
  - name: inherits
    chart: ../chart
    inherit: [{ template: labelled, except: [set] }]
    kubeVersion: 1.30.0
    apiVersions: [example.com/v1]
    valuesTemplate: [{ tier: "{{ .Release.Labels.tier }}", order: first }]
    values:
      - more/*.yaml
      - { order: own, word: yes, mode: 0755, time: 1:30, day: "2020-01-02", nothing: null, text: "{{ .Chart.Name }}" }
    setTemplate: [{ name: own, value: "{{ .Release.Namespace }}" }]
    set:
      - { name: a.b, value: 1.10 }
      - { name: comma, value: "x,{y}" }
      - { name: list, values: [1, two] }
      - { name: file, file: anchored.yaml }
    setString: [{ name: number, value: 7 }]
  - { name: absent, chart: ../chart, installed: false }
