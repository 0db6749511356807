// SPDX-License-Identifier: Apache-2.0
// What runs in the namespace `shop` before it is protected, and a chart with definitions and hooks.
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cronJob, IMAGE, pod, template, workload } from '../healing/objects.ts';

export const PASSWORD = 'TEST-password-of-the-shop';

const definition = (kind: string) => {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.shop.example` },
    spec: {
      group: 'shop.example',
      scope: 'Namespaced',
      names: { kind, plural },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };
};

export const WIDGETS = definition('Widget');

const core = (kind: string, name: string, rest: object): object => ({
  apiVersion: 'v1',
  kind,
  metadata: { name },
  ...rest,
});
const service = (name: string, spec: object): object =>
  core('Service', name, { spec: { selector: { app: 'api' }, ports: [{ port: 80 }], ...spec } });
const CLAIM = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

export const RUNNING: readonly object[] = [
  workload('Deployment', 'api', [], 2),
  {
    ...workload('StatefulSet', 'db', []),
    spec: {
      selector: { matchLabels: { app: 'db' } },
      template: template('db', []),
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: CLAIM }],
    },
  },
  {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'seed' },
    spec: { template: template('seed', [], { restartPolicy: 'Never' }) },
  },
  {
    ...cronJob('report', []),
    spec: {
      schedule: '0 0 31 2 *',
      jobTemplate: { spec: { template: template('report', [], { restartPolicy: 'Never' }) } },
    },
  },
  pod('tool', []),
  service('api', { type: 'NodePort' }),
  service('db', { clusterIP: 'None' }),
  core('PersistentVolumeClaim', 'uploads', { spec: CLAIM }),
  core('Secret', 'database', { stringData: { password: PASSWORD } }),
  core('ConfigMap', 'texts', {
    data: { on: 'no', octal: '0o17', time: '1:30', lines: ' a\n\tb \n', separator: 'a\u2028b' },
  }),
  {
    apiVersion: 'shop.example/v1',
    kind: 'Widget',
    metadata: { name: 'blue' },
    spec: { sizes: [1, 2.5], empty: {} },
  },
];

/** The ids of the first set: `RUNNING` with its namespace and its definition. */
export const ADOPTED_IDS = [
  ...['/ConfigMap/shop/texts', '/Namespace//shop', '/PersistentVolumeClaim/shop/uploads', '/Pod/shop/tool'],
  ...['/Secret/shop/database', '/Service/shop/api', '/Service/shop/db'],
  'apiextensions.k8s.io/CustomResourceDefinition//widgets.shop.example',
  ...[
    'apps/Deployment/shop/api',
    'apps/StatefulSet/shop/db',
    'batch/CronJob/shop/report',
    'batch/Job/shop/seed',
  ],
  'shop.example/Widget/shop/blue',
];

const marked = (name: string, annotation: string): string =>
  `---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}-${name}\n  annotations: {${annotation}}\ndata: {namespace: {{ .Release.Namespace }} }\n`;

/** Writes the example chart to a folder, with a definition in `crds/`, delete hooks and an object that Helm keeps. */
export function writeChart(folder: string): void {
  cpSync(join(import.meta.dirname, '..', '..', '..', 'examples', 'deliver', 'chart'), folder, {
    recursive: true,
  });
  mkdirSync(join(folder, 'crds'));
  writeFileSync(join(folder, 'crds', 'gadgets.yaml'), JSON.stringify(definition('Gadget')));
  writeFileSync(
    join(folder, 'values.yaml'),
    JSON.stringify({ image: IMAGE, replicas: 1, greeting: 'Hello' }),
  );
  const objects = [
    marked('before', 'helm.sh/hook: pre-delete'),
    marked('after', 'helm.sh/hook: post-delete'),
    marked('kept', 'helm.sh/resource-policy: keep'),
  ];
  writeFileSync(join(folder, 'templates', 'leaving.yaml'), objects.join(''));
}
