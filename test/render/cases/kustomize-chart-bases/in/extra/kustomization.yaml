apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
helmChartInflationGenerator:
  - {chartName: web, chartHome: old, releaseName: extra, valuesLocal: {size: 5}}
