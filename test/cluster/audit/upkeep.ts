// SPDX-License-Identifier: Apache-2.0
// How reports change from scan to scan.
import { call, field, list, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { waitFor } from '../process.ts';
import type { Replica } from './replica.ts';
import { lineOf, linesIn, OPEN_REPORTS, POLICY_REPORTS } from './reports.ts';
import { type AuditScene, PATIENCE, RBAC, rightsWithout, scanAgain } from './scene.ts';

const REPORTS = `${OPEN_REPORTS}/namespaces/shop/reports`;
const STATUS = `${OPEN_REPORTS}/clusterreports/countersign-audit`;

export async function upkeep(scene: AuditScene, replica: Replica): Promise<void> {
  const { admin, tally } = scene;
  const versions = async (): Promise<readonly unknown[]> =>
    (await list(admin, `${OPEN_REPORTS}/reports`)).map((one) => field(one, 'metadata', 'resourceVersion'));
  await tally.check('a scan that finds the same results writes only the report about itself', async () => {
    const before = await versions();
    const line = await scanAgain(admin, replica);
    expectSame('versions', await versions(), before);
    expectSame('writes', [field(line, 'written'), field(line, 'removed')], [2, 0]);
    return undefined;
  });
  await tally.check(
    'a report that somebody has emptied, or has taken its label from, is written again',
    async () => {
      const before = await linesIn(admin, 'shop');
      await must(admin, 'PATCH', `${REPORTS}/countersign-deployments`, { results: [] });
      await must(admin, 'PATCH', `${REPORTS}/countersign-pods`, { metadata: { labels: null }, results: [] });
      await scanAgain(admin, replica);
      expectSame('results', await linesIn(admin, 'shop'), before);
      return undefined;
    },
  );
  await failure(scene, replica);
  await tally.check("the next complete scan deletes the stale report, and keeps another tool's", async () => {
    await must(admin, 'POST', REPORTS, {
      apiVersion: 'openreports.io/v1alpha1',
      kind: 'Report',
      metadata: { name: 'scanner' },
    });
    await allowListing(scene, true);
    await scanAgain(admin, replica);
    const paths = [
      `${REPORTS}/countersign-pods`,
      `${POLICY_REPORTS}/namespaces/shop/policyreports/countersign-pods`,
      `${REPORTS}/scanner`,
    ];
    const answers = await Promise.all(paths.map((path) => call(admin, 'GET', path)));
    expectSame(
      'statuses',
      answers.map(({ status }) => status),
      [404, 404, 200],
    );
    expectSame(
      'scan',
      lineOf(field(await must(admin, 'GET', STATUS), 'results', 0)),
      'Lease/countersign-audit audit.scan pass',
    );
    expectSame('metric', await replica.metric('audit_complete'), 1);
    return undefined;
  });
}

async function failure(scene: AuditScene, replica: Replica): Promise<void> {
  const { admin, tally } = scene;
  await tally.check('a scan that may not list pods keeps their report, and reports an error', async () => {
    await allowListing(scene, false);
    await must(admin, 'DELETE', '/api/v1/namespaces/shop/pods/alone?gracePeriodSeconds=0');
    expectSame('log', field(await scanAgain(admin, replica), 'result'), 'incomplete');
    expectParts('results', (await linesIn(admin, 'shop')).join('\n'), ['Pod/alone']);
    const status = await must(admin, 'GET', STATUS);
    expectSame('summary', field(status, 'summary'), { error: 1, fail: 0, pass: 0, skip: 0, warn: 0 });
    expectParts('message', String(field(status, 'results', 0, 'message')), [
      'pods were not audited',
      '[CLUSTER_REFUSED]',
    ]);
    expectSame('metric', await replica.metric('audit_complete'), 0);
    return undefined;
  });
}

/** Gives or takes the right to list pods, and waits until the API server applies that. */
async function allowListing({ admin, account }: AuditScene, isAllowed: boolean): Promise<void> {
  await must(admin, 'PUT', `${RBAC}/clusterroles/audit`, rightsWithout(isAllowed ? undefined : 'pods'));
  const isApplied = async (): Promise<true | undefined> =>
    (await call(account, 'GET', '/api/v1/pods?limit=1')).status === (isAllowed ? 200 : 403) || undefined;
  await waitFor('the changed right', isApplied, PATIENCE);
}
