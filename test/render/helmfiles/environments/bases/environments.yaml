environments:
  staging:
    values: [{ domain: staging.example.com }]
  production:
    values: [{ replicas: 3 }, production.yaml.gotmpl]
