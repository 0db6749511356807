// SPDX-License-Identifier: Apache-2.0
// Sets start and become complete by what the server reads back, never by a request alone.
import { randomUUID } from 'node:crypto';
import { call, field, must } from '../api.ts';
import { readAuditLog } from '../audit-log.ts';
import { expectSame } from '../checks/tally.ts';
import type { Approved } from '../delivery/office.ts';
import { template } from '../healing/objects.ts';
import { configMap, custom, deployment, GROUP, job, objectOf, quota, SHOP, service } from './objects.ts';
import { becomes, type Stage } from './stage.ts';
import { latestAbout, openDriftIn, type Statements } from './statements.ts';

const [SERVICE, JOB] = ['/Service/tight/till', 'batch/Job/tight/count'];
const REFUSED = [
  ['/api/v1/namespaces/tight/services', service('till', 'tight')],
  ['/apis/batch/v1/namespaces/tight/jobs', job('count', 'tight')],
] as const;

/** The status of a set with its non-empty lists, and with `isReady` if it is ready. */
const stateOf = (set: Approved) => (statements: Statements) => {
  const { status, missing, unconfirmed, unreadable, unready, readyAt } = latestAbout(statements, set) ?? {};
  const lists = Object.entries({ missing, unconfirmed, unreadable, unready }).filter(
    ([, ids = []]) => ids.length > 0,
  );
  return { status, ...Object.fromEntries(lists), ...(readyAt !== undefined && { isReady: true }) };
};

const READY = { status: 'complete', isReady: true };

export async function readBack(stage: Stage): Promise<void> {
  const { cluster, check, release, apply, signs, statements } = stage;
  const alice = cluster.person('alice');
  await check('an adopted set that is stored starts and becomes complete without a request', async () => {
    const adopted = await release('adopted', [quota('0')]);
    await signs('the set', stateOf(adopted), READY);
    expectSame(
      'starts',
      (await statements()).starts.map(({ how }) => how),
      ['adopted'],
    );
  });
  const [forged, tried, claimed, till] = await Promise.all([
    release('forged', [configMap('forged')]),
    release('tried', [configMap('tried')]),
    release('adopted', [configMap('claimed')]),
    release('till', [configMap('till'), ...REFUSED.map(([, object]) => object)]),
  ]);
  await check(
    'a request that does not come from the API server is allowed, and so is a dry run',
    async () => {
      const answer = await must(stage.webhook, 'POST', '/v1/admit', reviewOf(configMap('forged')));
      expectSame(`allowed (${JSON.stringify(answer)})`, field(answer, 'response', 'allowed'), true);
      await must(alice, 'POST', `${SHOP}/configmaps?dryRun=All`, configMap('tried'));
    },
  );
  const checkReadiness = await applyUnschedulable(stage);
  await check(
    'a Service and a Job that a quota refuses after the webhook allowed them are missing',
    async () => {
      await apply([configMap('till')]);
      for (const [path, object] of REFUSED) await call(alice, 'POST', path, object);
      await signs('the set', stateOf(till), { status: 'partial', missing: [SERVICE, JOB] });
      const writes = readAuditLog(cluster.auditLog).filter(
        ({ user, name }) => user === 'alice' && ['till', 'count'].includes(name),
      );
      expectSame(
        'writes',
        writes.map(({ verdict, status }) => `${verdict} ${status}`),
        ['allow 201', 'allow 403', 'allow 403'],
      );
      expectSame(
        'reports',
        (await statements()).applied.filter(({ set }) => set === till.set).map(({ status }) => status),
        ['partial'],
      );
    },
  );
  await check(
    'neither that request, the dry run, nor an adopted set that is not stored has started a set',
    async () => {
      const { starts, applied } = await statements();
      expectSame(
        'statements',
        [...starts, ...applied].filter(({ set }) => [forged, tried, claimed].some((one) => one.set === set)),
        [],
      );
    },
  );
  await checkReadiness();
  await check('all four sets become complete when their objects are stored', async () => {
    await release('limits', [quota('5')]);
    await apply([quota('5'), configMap('forged'), configMap('tried'), configMap('claimed')]);
    for (const [path, object] of REFUSED)
      await becomes(path, async () => (await call(alice, 'POST', path, object)).status, 201);
    await signs('the sets', (all) => [forged, tried, claimed].map((set) => stateOf(set)(all)), [
      READY,
      READY,
      READY,
    ]);
    await signs('the refused set', (all) => latestAbout(all, till)?.readyAt !== undefined, true);
    await signs('drift', openDriftIn, []);
  });
}

/** Applies a set with a Deployment that no node can run yet. Returns the checks of that set. */
async function applyUnschedulable(stage: Stage): Promise<() => Promise<void>> {
  const { cluster, check, release, apply, signs, statements } = stage;
  const pods = template('late', [], { nodeSelector: { pool: 'late' } });
  const late = {
    ...deployment('late'),
    spec: { selector: { matchLabels: { app: 'late' } }, template: pods },
  };
  const hook = {
    ...job('hook'),
    metadata: { ...job('hook').metadata, annotations: { 'helm.sh/hook': 'pre-install' } },
  };
  const secret = objectOf('v1', 'Secret', 'late', { stringData: { password: 'any' } });
  const set = await release('late', [hook, job('migrate'), secret, late]);
  await apply([hook, job('migrate'), secret, late]);
  const unready = ['apps/Deployment/shop/late'];
  return async () => {
    await check('a set whose pods are not available is complete, and not ready', async () => {
      const jobs = async (): Promise<unknown> =>
        field(await must(cluster.access, 'GET', '/apis/batch/v1/namespaces/shop/jobs'), 'items');
      await becomes('the Jobs that have not expired', jobs, []);
      await signs('the set', (all) => [latestAbout(all, set)?.status, latestAbout(all, set)?.readyAt], [
        'complete',
        undefined,
      ]);
      expectSame('unready', latestAbout(await statements(), set)?.unready?.slice(0, 1), unready);
    });
    await check(
      'it is ready when they are; its Secret, its finished hook and its expired Job are unconfirmed',
      async () => {
        const [{ completeAt } = {}, labelledAt] = [
          latestAbout(await statements(), set),
          new Date().toISOString(),
        ];
        await must(cluster.access, 'PATCH', '/api/v1/nodes/node-1', {
          metadata: { labels: { pool: 'late' } },
        });
        const unconfirmed = ['/Secret/shop/late', 'batch/Job/shop/hook', 'batch/Job/shop/migrate'];
        await signs('the set', stateOf(set), { ...READY, unconfirmed });
        const { readyAt = '', ...ready } = latestAbout(await statements(), set) ?? { completeAt: '' };
        expectSame(
          'the same completeAt, and a later readyAt',
          [ready.completeAt, readyAt > labelledAt],
          [completeAt, true],
        );
      },
    );
  };
}

/** The review that the API server would send for the creation of a ConfigMap. */
const reviewOf = (object: ReturnType<typeof configMap>): object => ({
  ...{ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview' },
  request: {
    ...{
      uid: randomUUID(),
      operation: 'CREATE',
      userInfo: { username: 'alice' },
      object,
      ...object.metadata,
    },
    kind: { group: '', version: 'v1', kind: 'ConfigMap' },
    resource: { group: '', version: 'v1', resource: 'configmaps' },
  },
});

export async function unreadable({ check, release, apply, signs }: Stage): Promise<void> {
  const id = `${GROUP}/Vault/shop/gold`;
  const compared = ({ comparisons }: Statements) => [
    comparisons.at(-1)?.result,
    comparisons.at(-1)?.unreadable,
  ];
  const set = await release('vault', [custom('Vault', 'gold')]);
  await check(
    'an object that the server may not read blocks complete, and makes the comparison unknown',
    async () => {
      await apply([custom('Vault', 'gold')]);
      await signs('the set', stateOf(set), { status: 'partial', missing: [id], unreadable: [id] });
      await signs('the comparison', compared, [
        'unknown',
        [{ group: GROUP, resource: 'vaults', namespace: 'shop', why: 'forbidden' }],
      ]);
    },
  );
  await check('with the right to read it, the set is complete and nothing differs', async () => {
    const apiGroup = 'rbac.authorization.k8s.io';
    const rights = [
      objectOf(`${apiGroup}/v1`, 'Role', 'vaults', {
        rules: [{ apiGroups: [GROUP], resources: ['vaults'], verbs: ['list', 'watch'] }],
      }),
      objectOf(`${apiGroup}/v1`, 'RoleBinding', 'vaults', {
        roleRef: { apiGroup, kind: 'Role', name: 'vaults' },
        subjects: [{ kind: 'ServiceAccount', namespace: 'countersign', name: 'countersign' }],
      }),
    ];
    await release('rights', rights);
    await apply(rights);
    await signs('the set', stateOf(set), READY);
    await signs('the comparison', compared, ['same', []]);
  });
}
