// SPDX-License-Identifier: Apache-2.0
// A chart for the namespace `mail`, with a hook that keeps running, a test, a definition and a claim.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const pod = (restartPolicy: string): object => ({
  restartPolicy,
  serviceAccountName: 'mail',
  automountServiceAccountToken: false,
  terminationGracePeriodSeconds: 1,
  containers: [
    {
      name: 'mail',
      image: `registry.shop.example/mail@sha256:${'6'.repeat(64)}`,
      resources: { requests: { cpu: '100m', memory: '64Mi' }, limits: { memory: '64Mi' } },
      securityContext: {
        runAsNonRoot: true,
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ['ALL'] },
      },
    },
  ],
});

const object = (
  apiVersion: string,
  kind: string,
  name: string,
  rest: object = {},
  hook?: string,
): object => ({
  ...{ apiVersion, kind, ...rest },
  metadata: { name, ...(hook && { annotations: { 'helm.sh/hook': hook } }) },
});

const LABELS = { app: '{{ .Values.app }}' };

const OBJECTS = [
  object('v1', 'ServiceAccount', 'mail'),
  object('v1', 'Secret', 'login', { stringData: { password: '' } }),
  object('v1', 'PersistentVolumeClaim', 'spool', {
    spec: {
      accessModes: ['ReadWriteOnce'],
      storageClassName: '{{ .Values.class }}',
      resources: { requests: { storage: '1Gi' } },
    },
  }),
  object('apps/v1', 'Deployment', 'mail', {
    spec: {
      selector: { matchLabels: LABELS },
      template: { metadata: { labels: LABELS }, spec: pod('Always') },
    },
  }),
  object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'boxes.mail.example', {
    spec: {
      ...{ group: 'mail.example', scope: 'Namespaced', names: { kind: 'Box', plural: 'boxes' } },
      versions: [
        { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } },
      ],
      conversion: {
        strategy: 'Webhook',
        webhook: { conversionReviewVersions: ['v1'], clientConfig: { url: 'https://127.0.0.1/convert' } },
      },
    },
  }),
  object(
    'batch/v1',
    'Job',
    'setup',
    { spec: { template: { metadata: { labels: { 'suite/keep-running': 'yes' } }, spec: pod('Never') } } },
    'post-install',
  ),
  object('v1', 'Pod', 'probe', { spec: { ...pod('Never'), hostname: '{{ .Values.host }}' } }, 'test'),
];

export function writeMailChart(folder: string): void {
  mkdirSync(join(folder, 'templates'), { recursive: true });
  writeFileSync(join(folder, 'Chart.yaml'), 'apiVersion: v2\nname: mail\nversion: 1.0.0\n');
  writeFileSync(join(folder, 'values.yaml'), 'app: mail\nclass: slow\nhost: probe\n');
  const documents = OBJECTS.map((one) => JSON.stringify(one, null, 1));
  writeFileSync(join(folder, 'templates', 'all.yaml'), documents.join('\n---\n'));
}
