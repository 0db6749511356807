// SPDX-License-Identifier: Apache-2.0
// `install --local` in a cluster where things already run, with Flux and an operator.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateKeyPair } from '../../../attest/index.ts';
import { call, field, must } from '../api.ts';
import { CONFIGURATION, PRIVILEGED, until } from '../chart/scene.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import type { PartSetting } from '../part.ts';
import { createNamespace } from '../workloads.ts';
import type { InstallStage } from './stage.ts';
import { unapproved, userWithProject } from './user.ts';

const OPERATOR = 'system:serviceaccount:default:cache-operator';

export async function local({ tally, directory }: PartSetting, stage: InstallStage): Promise<void> {
  const admin = stage.cluster.access;
  const { run, file, text, project } = await userWithProject(
    stage.terminal('alice', join(directory, 'local')),
    'legacy',
  );
  await fill(stage);
  try {
    await tally.check(
      '--local: where things run, a script must decide, and nothing changes before',
      async () => {
        const before = text();
        await run('countersign install --local', 2, [
          'found: Flux',
          'found: 1 workload without an approval in legacy',
          'found: the rule pod.privileged is broken by Pod/old',
          `found: the operator ${OPERATOR} writes ConfigMap for each shop.example/Cache`,
          'add --yes',
        ]);
        expectSame(
          'Project and webhook',
          [text(), (await call(admin, 'GET', CONFIGURATION)).status],
          [before, 404],
        );
        return undefined;
      },
    );
    await tally.check('--local --yes: adds the entries, and only warns for a week', async () => {
      await run('countersign install --local --yes', 0, ['the webhook answers', 'web UI: http://127.0.0.1:']);
      const warning = {
        mode: 'warn',
        denyFrom: new Date(Date.now() + 7 * 86_400_000).toISOString().slice(0, 10),
      };
      expectSame(
        'entries',
        [
          field(project(), 'deliverers'),
          field(project(), 'derived'),
          ...['enforceRecord', 'enforce'].map((key) => field(project(), 'environments', 0, key)),
        ],
        [
          [
            { name: 'alice', tools: ['helm', 'kubectl'], users: ['alice'] },
            { name: 'flux', tools: ['flux'] },
          ],
          [{ user: OPERATOR, kinds: ['ConfigMap'], owner: 'shop.example/Cache' }],
          warning,
          warning,
        ],
      );
      expectSame('status', (await unapproved(admin, 'legacy')).status, 201);
      return undefined;
    });
    await tally.check('--local: an edit counts only after install, which needs no flags then', async () => {
      writeFileSync(file, text().replace(/^ +enforceRecord:.*\n/m, ''));
      expectSame('before', (await unapproved(admin, 'legacy')).status, 201);
      await run('countersign install', 0, ['will: update the server on this machine', 'is up to date']);
      expectParts('denial', (await unapproved(admin, 'legacy')).message, ['delivery.candidates']);
      return undefined;
    });
    await tally.check('--local: another key is refused, and adopted only with --new-server', async () => {
      const before = text();
      const other = generateKeyPair().publicKeyPem.trim().replaceAll('\n', '\n    ');
      writeFileSync(
        file,
        before.replace(/-----BEGIN PUBLIC KEY-----[\s\S]*?-----END PUBLIC KEY-----/, other),
      );
      await run('countersign install', 5, ['does not have the key of server.key']);
      await run('countersign doctor', 1, ['server.key']);
      await run('countersign install --new-server');
      expectSame('Project', text(), before);
      return undefined;
    });
  } finally {
    await tally.check('--local: --remove takes the webhook away and stops the server', async () => {
      await run('countersign install --remove', 0, ['the ledger and the keys stay in']);
      await until('writes work', async () => (await unapproved(admin, 'legacy')).status === 201);
      const url = String(field(project(), 'server', 'url'));
      expectParts(
        'the server',
        await call({ ...admin, url, token: '' }, 'GET', '/healthz').then(String, String),
        ['ECONNREFUSED'],
      );
      return undefined;
    });
  }
}

/** A pod that breaks a rule, the service account of Flux, and an operator with an object of its own. */
async function fill({ cluster: { access: admin } }: InstallStage): Promise<void> {
  const rbac = 'rbac.authorization.k8s.io';
  await Promise.all(['legacy', 'flux-system'].map((name) => createNamespace(admin, name)));
  await must(admin, 'POST', '/api/v1/namespaces/flux-system/serviceaccounts', {
    metadata: { name: 'kustomize-controller' },
  });
  await must(admin, 'POST', '/api/v1/namespaces/legacy/pods', {
    metadata: { name: 'old' },
    spec: PRIVILEGED,
  });
  await must(admin, 'POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'caches.shop.example' },
    spec: {
      group: 'shop.example',
      scope: 'Namespaced',
      names: { kind: 'Cache', plural: 'caches' },
      versions: [
        { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } },
      ],
    },
  });
  const metadata = { name: 'cache-operator' };
  await must(admin, 'POST', `/apis/${rbac}/v1/clusterroles`, {
    metadata,
    rules: [{ apiGroups: ['shop.example'], resources: ['caches/status'], verbs: ['update'] }],
  });
  await must(admin, 'POST', `/apis/${rbac}/v1/clusterrolebindings`, {
    metadata,
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', ...metadata },
    subjects: [{ kind: 'ServiceAccount', namespace: 'default', ...metadata }],
  });
  const [caches, owner] = [
    '/apis/shop.example/v1/namespaces/legacy/caches',
    { apiVersion: 'shop.example/v1', kind: 'Cache' },
  ];
  await until('the kind is served', async () => (await call(admin, 'GET', caches)).status === 200);
  const uid = field(
    await must(admin, 'POST', caches, { ...owner, metadata: { name: 'main' } }),
    'metadata',
    'uid',
  );
  await must(admin, 'POST', '/api/v1/namespaces/legacy/configmaps', {
    metadata: { name: 'cache', ownerReferences: [{ ...owner, name: 'main', uid }] },
  });
}
