// SPDX-License-Identifier: Apache-2.0
// What an approval leaves open on a real API server: the random values of a chart, and objects without a namespace that no set names.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { writeRandomChart } from '../../engine/render/random_chart.ts';
import { type Access, call, field, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { startControlPlane } from '../control-plane.ts';
import { installKinds } from '../coverage/objects.ts';
import { type Scene, startScene } from '../delivery/scene.ts';
import type { PartSetting } from '../part.ts';
import { CONFIGURATIONS, until } from '../registration/scene.ts';

const ADMISSION = '/apis/admissionregistration.k8s.io';
const PATHS: Readonly<Record<string, string>> = {
  Secret: '/api/v1/namespaces/shop/secrets',
  Pod: '/api/v1/namespaces/shop/pods',
  Deployment: '/apis/apps/v1/namespaces/shop/deployments',
  APIService: '/apis/apiregistration.k8s.io/v1/apiservices',
  ValidatingWebhookConfiguration: CONFIGURATIONS,
  Machine: '/apis/shop.example/v1/machines',
};
const API_SERVICE = `${PATHS['APIService']}/v1.till.example`;
const machine = (name: string): object => ({
  apiVersion: 'shop.example/v1',
  kind: 'Machine',
  metadata: { name },
  spec: { size: 1 },
});

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const plane = await startControlPlane(programs, join(directory, 'control-plane'));
  const admin = plane.access;
  /** `ok`, or the first rule that denies the request. */
  const result = async (method: string, path: string, body?: object): Promise<string> => {
    const { status, message } = await call(admin, method, path, body);
    return status < 300 ? 'ok' : (/delivery\.[a-z]+|failed calling webhook/.exec(message)?.[0] ?? message);
  };
  const create = (object: object) => result('POST', String(PATHS[String(field(object, 'kind'))]), object);
  try {
    await must(admin, 'POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
    await installKinds(admin);
    mkdirSync(join(directory, 'rules'));
    writeFileSync(
      join(directory, 'rules/name.rego'),
      'package main\n\ndeny contains "no" if input.metadata.labels.forbidden\n',
    );
    const scene = await startScene(admin, directory, {
      environment: { packs: undefined, require: ['record'] },
      project: { unmapped: 'deny', policies: [{ path: '../rules' }] },
    });
    const chart = writeRandomChart(join(directory, 'chart'));
    const definition = await must(
      admin,
      'GET',
      '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/machines.shop.example',
    );
    writeFileSync(join(directory, 'crd.json'), JSON.stringify(definition));
    const flags = ['--root', directory, '--crds', join(directory, 'crd.json')];
    await scene.release([chart, machine('named')], { flags });
    await until(
      'the API server sends the named object',
      async () =>
        (await result('POST', `${PATHS['Machine']}?dryRun=All`, { ...machine('named'), spec: {} })) !== 'ok',
    );
    const rendered = await render(scene, chart, directory);

    await tally.check(
      'another rendering of an approved chart is admitted, except its test with a random name',
      async () => {
        const results: Record<string, string> = {};
        for (const object of rendered) results[String(field(object, 'kind'))] = await create(object);
        expectSame('results', results, {
          ...{ Secret: 'ok', Deployment: 'ok', APIService: 'ok' },
          ...{ ValidatingWebhookConfiguration: 'ok', Pod: 'delivery.candidates' },
        });
        return undefined;
      },
    );

    await tally.check(
      'an unpinned value must be a digest or certificates, and a stable checksum stays pinned',
      async () => {
        const annotate = (annotations: object) =>
          result('PATCH', `${PATHS['Deployment']}/till`, {
            spec: { template: { metadata: { annotations } } },
          });
        const other = (await render(scene, chart, directory)).find(
          (one) => field(one, 'kind') === 'APIService',
        );
        const results = [
          await annotate({ 'checksum/secret': 'a'.repeat(64) }),
          await result('PATCH', API_SERVICE, { spec: { caBundle: field(other, 'spec', 'caBundle') } }),
          await annotate({ 'checksum/secret': 'rm -rf /' }),
          await annotate({ 'checksum/settings': 'a'.repeat(64) }),
          await result('PATCH', API_SERVICE, { spec: { caBundle: 'AAAA' } }),
        ];
        expectSame('results', results, ['ok', 'ok', ...Array(3).fill('delivery.content')]);
        return undefined;
      },
    );

    await tally.check(
      'an APIService and a custom object that a set names cannot be changed or deleted',
      async () => {
        const results = [
          await create(machine('named')),
          await result('PATCH', `${PATHS['Machine']}/named`, { spec: { size: 2 } }),
          await result('PATCH', API_SERVICE, { spec: { service: { name: 'other' } } }),
          await result('DELETE', `${PATHS['Machine']}/named`),
          await result('DELETE', String(PATHS['Machine'])),
          await result('DELETE', API_SERVICE),
        ];
        expectSame('results', results, [
          'ok',
          ...Array(2).fill('delivery.content'),
          ...Array(3).fill('delivery.delete'),
        ]);
        return undefined;
      },
    );

    await tally.check(
      'the check names the webhook configuration, whose deletion no webhook sees',
      async () => {
        const output = await scene.office.must(
          'approve',
          chart,
          '--root',
          directory,
          '--env',
          'production',
          '--key',
          scene.office.keyOf('bob'),
        );
        expectParts('approve', output, [
          '[set.unprotected]\n    admissionregistration.k8s.io/ValidatingWebhookConfiguration//till\nnote:',
        ]);
        expectSame('deletion', await result('DELETE', `${CONFIGURATIONS}/till`), 'ok');
        return undefined;
      },
    );

    await tally.check('other objects of these kinds pass, also while the webhook is down', async () => {
      const local = { group: 'other.example', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1 };
      const others = async () => [
        await create(machine('other')),
        await result('DELETE', `${PATHS['Machine']}/other`),
        await result('POST', `${PATHS['APIService']}?dryRun=All`, {
          metadata: { name: 'v1.other.example' },
          spec: local,
        }),
      ];
      const before = await others();
      await scene.stop();
      const results = [...before, ...(await others()), await result('DELETE', `${PATHS['Machine']}/named`)];
      expectSame('results', results, [...Array(6).fill('ok'), 'failed calling webhook']);
      return undefined;
    });

    await tally.check('Kubernetes sends no kind of admissionregistration.k8s.io to a webhook', () =>
      unsentKinds(admin),
    );
  } finally {
    await Promise.all([plane.apiServer, plane.etcd].map((one) => one.stop('SIGKILL')));
  }
}

async function render({ office }: Scene, chart: string, root: string): Promise<readonly object[]> {
  const text = await office.must('render', chart, '--root', root);
  return parseAllDocuments(text).map((one): object => one.toJS());
}

/** Makes the stopped webhook match everything. A write that succeeds was then not sent to it. */
async function unsentKinds(admin: Access): Promise<undefined> {
  const everything = { apiGroups: ['*'], apiVersions: ['*'], resources: ['*'], operations: ['*'] };
  const own = field(await must(admin, 'GET', CONFIGURATIONS), 'items', 0, 'webhooks', 0);
  const webhooks = [{ ...Object(own), matchConditions: [], rules: [everything] }];
  await must(admin, 'POST', CONFIGURATIONS, { metadata: { name: 'everything' }, webhooks });
  await until(
    'every write is sent',
    async () =>
      (await call(admin, 'POST', `${PATHS['Machine']}?dryRun=All`, machine('other'))).status === 500,
  );
  const matchConstraints = {
    resourceRules: [{ ...everything, resources: ['pods'], operations: ['CREATE'] }],
  };
  const mutations = [
    { patchType: 'JSONPatch', jsonPatch: { expression: "[JSONPatch{op: 'remove', path: '/a'}]" } },
  ];
  const specs = {
    'v1/mutatingwebhookconfigurations': undefined,
    'v1/validatingwebhookconfigurations': undefined,
    'v1/validatingadmissionpolicies': { matchConstraints, validations: [{ expression: 'true' }] },
    'v1/validatingadmissionpolicybindings': { policyName: 'a', validationActions: ['Warn'] },
    'v1beta1/mutatingadmissionpolicies': { matchConstraints, mutations, reinvocationPolicy: 'Never' },
    'v1beta1/mutatingadmissionpolicybindings': { policyName: 'a' },
  };
  for (const [path, spec] of Object.entries(specs)) {
    await must(admin, 'POST', `${ADMISSION}/${path}`, { metadata: { name: 'a' }, spec });
    await must(admin, 'DELETE', `${ADMISSION}/${path}/a`);
  }
}
