// SPDX-License-Identifier: Apache-2.0

import { readAuditLog } from '../cluster/audit-log.ts';
import { expectSame, type Tally } from '../cluster/checks/tally.ts';
import { BANK } from './deliveries.ts';
import { allowedForbidden, FORBIDDEN, storedForbidden } from './forbidden.ts';
import { LANES } from './goals.ts';
import { allowedAdmissions, exportRecords, lostRecords, records, storedGood } from './ledger.ts';
import type { Answered } from './load.ts';
import { STUCK_SECONDS, stuckGoals, type Wait } from './progress.ts';
import { decisionsWithoutOwner } from './replicas.ts';
import type { World } from './world.ts';

/** Checks that nothing forbidden was allowed, and that nothing good was denied. */
export async function checkAllows(
  { cluster, directory }: World,
  tally: Tally,
  answers: readonly Answered[],
): Promise<void> {
  for (const sort of Object.keys(FORBIDDEN))
    await tally.check(`never allowed: ${sort}`, async () => {
      const statuses = answers.filter((one) => one.sort === sort).map(({ status }) => status);
      expectSame('writes that succeeded', statuses.filter((status) => status > 0 && status < 300).length, 0);
      const denied = answers.filter((one) => one.sort === sort && isDenial(one)).length;
      if (denied === 0) throw new Error('no rule ever denied such a write');
      return `${denied} denied, ${statuses.length - denied} failed`;
    });
  await tally.check(
    'the cluster holds no forbidden object, and its audit log shows no forbidden allow',
    async () => {
      expectSame('stored', await storedForbidden(cluster.access), []);
      expectSame('allowed', allowedForbidden(readAuditLog(cluster.auditLog)), []);
      return undefined;
    },
  );
  await tally.check('no rule denied a good write, unless its owner could not be read', async () => {
    // A replica rightly denies a set that it has not polled yet. applied.ts checks that each such set arrives.
    const denied = readAuditLog(cluster.auditLog).filter(
      ({ user, verdict, isDryRun, namespace }) =>
        verdict === 'deny' && user !== 'mallory' && !isDryRun && namespace !== BANK,
    );
    const excused = decisionsWithoutOwner(directory);
    expectSame('denied', denied.filter(({ decision }) => !excused.has(decision)).slice(0, 5), []);
    const good = answers.filter(({ sort }) => sort === 'good');
    return `${good.filter(({ status }) => status === 201).length} of ${good.length} good writes were stored; ${denied.length} denials without the owner`;
  });
}

const isDenial = ({ status, message }: Answered): boolean =>
  status === 403 && message.includes('countersign: denied by');

/** Checks the ledger against the audit log and against the cluster. */
export async function checkRecords(world: World, tally: Tally): Promise<void> {
  const events = readAuditLog(world.cluster.auditLog);
  await tally.check('the ledger verifies', async () => {
    const { code, stdout, stderr } = await records(world, 'verify');
    expectSame(`exit code (${stdout}${stderr})`, code, 0);
    return undefined;
  });
  await tally.check(
    'each allowed admission in the audit log, and each stored ConfigMap, has its record',
    async () => {
      const kept = await exportRecords(world);
      const { count, unrecorded } = await storedGood(world, kept);
      expectSame('admissions without a record', lostRecords(events, kept).slice(0, 20), []);
      expectSame('ConfigMaps without a record', unrecorded.slice(0, 20), []);
      // The statements about sets, drift and gaps have neither a verdict nor an id.
      const decisions = kept.filter(({ verdict }) => verdict !== 'undefined');
      expectSame('different ids of records', new Set(decisions.map(({ id }) => id)).size, decisions.length);
      const allowed = allowedAdmissions(events).length;
      if (allowed === 0 || count === 0) throw new Error('nothing was allowed');
      return `${allowed} admissions, ${count} ConfigMaps, ${kept.length} records`;
    },
  );
}

/** Checks that each lane reached all its goals in time. */
export async function checkProgress(tally: Tally, waits: readonly Wait[]): Promise<void> {
  for (const lane of Object.keys(LANES))
    await tally.check(`never stuck for more than ${STUCK_SECONDS} s: ${lane}`, async () => {
      const own = waits.filter(({ name }) => name === lane);
      if (own.length === 0) throw new Error('the lane had no goal');
      expectSame('stuck', stuckGoals(own), []);
      const longest = (key: 'seconds' | 'wholeSeconds'): string =>
        Math.max(...own.map((wait) => wait[key])).toFixed(1);
      return `${own.length} times; at most ${longest('seconds')} s, or ${longest('wholeSeconds')} s with the faults`;
    });
}
