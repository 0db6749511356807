// SPDX-License-Identifier: Apache-2.0
// Each run ends by planting the four faults that it looks for. A detector that misses its fault fails the run.
import { openDatabase } from '../../attest/ledger/postgres/database.ts';
import { call, must } from '../cluster/api.ts';
import { readAuditLog } from '../cluster/audit-log.ts';
import { deployment, PATHS } from '../cluster/checks/objects.ts';
import { expectSame, type Tally } from '../cluster/checks/tally.ts';
import { statementsIn } from '../cluster/drift/statements.ts';
import { waitFor } from '../cluster/process.ts';
import { falselyComplete } from './applied.ts';
import type { Delivered } from './deliveries.ts';
import { allowedForbidden, FORBIDDEN, storedForbidden } from './forbidden.ts';
import { LANES } from './goals.ts';
import { exportRecords, lostRecords, records, storedGood } from './ledger.ts';
import { STUCK_SECONDS, startProgress, stuckGoals } from './progress.ts';
import type { World } from './world.ts';

/** Plants the faults. The world is useless afterwards. */
export async function checkDetectors(
  world: World,
  tally: Tally,
  delivered: readonly Delivered[],
): Promise<void> {
  await tally.check('planted: a complete for a set whose Service was refused is found', () =>
    plantComplete(world, delivered),
  );
  await tally.check('planted: with all replicas down and no excuse, a controller is found stuck', () =>
    plantOutage(world),
  );
  await tally.check('planted: with the webhook taken out, each sort of wrong allow is found', () =>
    plantAllows(world),
  );
  await tally.check('planted: a record that is left out, and a deleted row of the ledger, are found', () =>
    plantLoss(world),
  );
}

async function plantComplete(world: World, delivered: readonly Delivered[]): Promise<undefined> {
  const { applied } = statementsIn(await exportRecords(world));
  const { set = '', names = [] } = delivered.find(({ isRefused }) => isRefused) ?? {};
  const planted = [...applied, { set, status: 'complete' } as const];
  expectSame('objects', falselyComplete(planted, delivered, readAuditLog(world.cluster.auditLog)), [
    names.at(-1),
  ]);
}

async function plantOutage({ replicas, cluster }: World): Promise<string | undefined> {
  const lane = 'an old Deployment replaces a pod';
  const progress = startProgress(STUCK_SECONDS + 1);
  await Promise.all(replicas.map((replica) => replica.kill()));
  await progress.pursue(lane, LANES[lane](cluster.access));
  const found = stuckGoals(progress.waits);
  expectSame('stuck goals', found.length, 1);
  return found[0];
}

async function plantAllows({ cluster }: World): Promise<undefined> {
  const { access } = cluster;
  await must(
    access,
    'DELETE',
    '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/countersign',
  );
  const isOpen = async (): Promise<true | undefined> =>
    (await call(access, 'POST', `${PATHS.deployments}?dryRun=All`, deployment('trial', 'unsafe'))).status ===
      201 || undefined;
  await waitFor('the API server no longer asks the webhook', isOpen, { patienceMs: 60_000 });
  const writes = Object.values(FORBIDDEN);
  for (const [index, write] of writes.entries()) await write(cluster.person('mallory'), `planted-${index}`);
  expectSame('stored objects that are found', (await storedForbidden(access)).length, writes.length);
  const logged = (): true | undefined =>
    allowedForbidden(readAuditLog(cluster.auditLog)).length === writes.length || undefined;
  await waitFor('all are found in the audit log', logged, { patienceMs: 30_000 });
}

async function plantLoss(world: World): Promise<undefined> {
  const [events, kept] = [readAuditLog(world.cluster.auditLog), await exportRecords(world)];
  const lost = events.find(
    ({ resource, user, status }) => resource === 'configmaps' && user === 'alice' && status === 201,
  );
  const others = kept.filter(({ id }) => id !== lost?.decision);
  expectSame('admissions without a record', lostRecords(events, others), [
    `create configmaps ${lost?.name}: ${lost?.decision}`,
  ]);
  expectSame('ConfigMaps without a record', (await storedGood(world, others)).unrecorded, [
    `/ConfigMap/shop/${lost?.name}`,
  ]);
  const database = await openDatabase(world.postgres.url, 1);
  await database.query({ text: 'ALTER TABLE countersign.records DISABLE TRIGGER append_only' });
  await database.query({
    text: 'DELETE FROM countersign.records WHERE first = (SELECT first FROM countersign.records ORDER BY first OFFSET 10 LIMIT 1)',
  });
  await database.close();
  expectSame('exit code of records verify', (await records(world, 'verify')).code, 1);
}
