// SPDX-License-Identifier: Apache-2.0
// A chart that generates what ordinary charts generate: a password, its checksum, a CA and the name of a test.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const SECRET = `apiVersion: v1
kind: Secret
metadata: {name: till}
stringData: {password: {{ randAlphaNum 16 | quote }}}
`;

const OBJECTS = `{{- $key := genPrivateKey "ecdsa" }}
{{- $ca := (genCAWithKey "till" 30 $key).Cert | b64enc }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: till}
spec:
  selector: {matchLabels: {app: till}}
  template:
    metadata:
      labels: {app: till}
      annotations:
        checksum/secret: {{ include (print $.Template.BasePath "/secret.yaml") . | sha256sum | quote }}
        checksum/settings: {{ "fixed" | sha256sum | quote }}
    spec:
      containers: [{name: till, image: "registry.example/till:1"}]
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.till.example}
spec:
  group: till.example
  version: v1
  groupPriorityMinimum: 100
  versionPriority: 100
  service: {name: till, namespace: shop}
  caBundle: {{ $ca }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: till}
webhooks:
  - name: guard.till.example
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {service: {name: till, namespace: shop}, caBundle: {{ $ca }} }
---
apiVersion: v1
kind: Pod
metadata:
  name: till-test-{{ randAlphaNum 8 | lower }}
  annotations: {helm.sh/hook: test}
spec:
  containers: [{name: test, image: "registry.example/test:1"}]
`;

/** Writes the chart into a folder, and returns that folder. */
export function writeRandomChart(folder: string): string {
  mkdirSync(join(folder, 'templates'), { recursive: true });
  writeFileSync(join(folder, 'Chart.yaml'), 'apiVersion: v2\nname: till\nversion: 1.0.0\n');
  writeFileSync(join(folder, 'templates/secret.yaml'), SECRET);
  writeFileSync(join(folder, 'templates/till.yaml'), OBJECTS);
  return folder;
}
