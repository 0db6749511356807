// SPDX-License-Identifier: Apache-2.0
// The objects of the part `drift`, and the Project that says who may change them.
import { template, workload } from '../healing/objects.ts';

export const GROUP = 'shop.example';
/** The chart lets the server read the first two. No set names a Gadget. */
const CUSTOM_KINDS = ['Widget', 'Gadget', 'Vault'] as const;

export const SHOP = '/api/v1/namespaces/shop';
export const DEPLOYMENTS = '/apis/apps/v1/namespaces/shop/deployments';
export const WEBHOOKS = '/apis/admissionregistration.k8s.io/v1';

export const PROJECT = {
  customKinds: CUSTOM_KINDS.map((kind) => ({ group: GROUP, kind, scope: 'Namespaced' })),
  deliverers: [{ name: 'flux', tools: ['flux'], users: ['flux'] }],
  derived: [
    { user: 'tuner', kinds: ['apps/Deployment'], paths: ['/spec/minReadySeconds'] },
    { user: 'maker', kinds: ['ConfigMap'], owner: `${GROUP}/Widget` },
    { user: 'router', kinds: ['Service'] },
    { user: 'injector', kinds: ['admissionregistration.k8s.io/MutatingWebhookConfiguration'] },
  ],
};

export const ENVIRONMENT = {
  ...{ namespaces: ['shop', 'tight'], clusterScoped: true, completeWithin: '4s', callers: 'any' },
  // The rules only warn, because one of them refuses a Secret with a plain value.
  ...{ enforce: 'warn', enforceRecord: 'deny' },
  mutations: { annotations: ['mesh.example/*'] },
};

export const objectOf = (
  apiVersion: string,
  kind: string,
  name: string,
  more: object = {},
  namespace = 'shop',
) => ({
  ...{ apiVersion, kind, ...more },
  metadata: { name, ...(namespace !== '' && { namespace }) },
});

export const listOf = (items: readonly object[]): object => ({ apiVersion: 'v1', kind: 'List', items });

export const configMap = (name: string, value = 'approved') =>
  objectOf('v1', 'ConfigMap', name, { data: { value } });

export const custom = (kind: (typeof CUSTOM_KINDS)[number], name: string) =>
  objectOf(`${GROUP}/v1`, kind, name, { spec: { size: 1 } });

export const service = (name: string, namespace?: string) =>
  objectOf('v1', 'Service', name, { spec: { selector: { app: name }, ports: [{ port: 80 }] } }, namespace);

export const deployment = (name: string, replicas = 1) =>
  objectOf('apps/v1', 'Deployment', name, workload('Deployment', name, [], replicas));

/** The Job is deleted as soon as it has finished. */
export const job = (name: string, namespace?: string) =>
  objectOf(
    'batch/v1',
    'Job',
    name,
    { spec: { ttlSecondsAfterFinished: 0, template: template(name, [], { restartPolicy: 'Never' }) } },
    namespace,
  );

export const quota = (most: string) =>
  objectOf(
    'v1',
    'ResourceQuota',
    'most',
    { spec: { hard: { services: most, 'count/jobs.batch': most } } },
    'tight',
  );

/** A configuration whose webhook has no rules, so the API server never calls it. */
export const webhookConfiguration = (type: 'Validating' | 'Mutating', name: string) =>
  objectOf(
    'admissionregistration.k8s.io/v1',
    `${type}WebhookConfiguration`,
    name,
    {
      webhooks: [
        {
          name: `${name}.${GROUP}`,
          admissionReviewVersions: ['v1'],
          sideEffects: 'None',
          clientConfig: { service: { namespace: 'shop', name: 'web' } },
        },
      ],
    },
    '',
  );

/** The objects that exist before the server starts. */
export const BEFORE: readonly object[] = [
  ...CUSTOM_KINDS.map((kind) => {
    const plural = `${kind.toLowerCase()}s`;
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const versions = [{ name: 'v1', served: true, storage: true, schema }];
    const spec = { group: GROUP, scope: 'Namespaced', names: { kind, plural }, versions };
    return objectOf(
      'apiextensions.k8s.io/v1',
      'CustomResourceDefinition',
      `${plural}.${GROUP}`,
      { spec },
      '',
    );
  }),
  ...['disk-1', 'disk-2'].map((name) =>
    objectOf(
      'v1',
      'PersistentVolume',
      name,
      {
        spec: {
          capacity: { storage: '1Gi' },
          accessModes: ['ReadWriteOnce'],
          hostPath: { path: `/${name}` },
        },
      },
      '',
    ),
  ),
  quota('0'),
];
