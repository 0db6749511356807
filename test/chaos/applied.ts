// SPDX-License-Identifier: Apache-2.0
// The detector of a false `complete`, and the checks that three replicas neither repeat nor contradict each other without end.
import { type AuditEvent, readAuditLog } from '../cluster/audit-log.ts';
import { expectSame, type Tally } from '../cluster/checks/tally.ts';
import { type Statements, statementsIn } from '../cluster/drift/statements.ts';
import { waitFor } from '../cluster/process.ts';
import { BANK, type Delivered, isStoredBy } from './deliveries.ts';
import { exportRecords } from './ledger.ts';
import { REPLICAS } from './plan.ts';
import type { World } from './world.ts';

/** The objects of complete sets that the API server has never stored, according to its audit log. */
export function falselyComplete(
  applied: readonly Pick<Statements['applied'][number], 'set' | 'status'>[],
  delivered: readonly Delivered[],
  events: readonly AuditEvent[],
): string[] {
  const stored = events.filter(
    ({ namespace, verb, status }) => namespace === BANK && verb === 'create' && isStoredBy(status),
  );
  const complete = new Set(applied.filter(({ status }) => status === 'complete').map(({ set }) => set));
  return [...complete]
    .flatMap((set) => delivered.find((one) => one.set === set)?.names ?? [`unknown set ${set}`])
    .filter((name) => !stored.some((event) => event.name === name));
}

export async function checkApplied(
  world: World,
  tally: Tally,
  delivered: readonly Delivered[],
): Promise<void> {
  const read = async (): Promise<Statements> => statementsIn(await exportRecords(world));
  const unreported = ({ applied }: Statements): readonly Delivered[] =>
    delivered.filter(
      ({ set, isRefused }) =>
        applied.findLast((one) => one.set === set)?.status !== (isRefused ? 'partial' : 'complete'),
    );
  let statements = await read();
  await tally.check('each stored set is reported complete, and each refused one partial', async () => {
    const isReported = async (): Promise<true | undefined> => {
      if (unreported(statements).length === 0) return true;
      statements = await read();
      return undefined;
    };
    await waitFor('all sets are reported', isReported, { patienceMs: 60_000 }).catch(() => undefined);
    expectSame('other sets', unreported(statements), []);
    return `${delivered.length} sets, ${statements.applied.length} statements`;
  });
  await tally.check(
    'no set is complete with an object that the audit log does not show as stored',
    async () => {
      const events = readAuditLog(world.cluster.auditLog);
      expectSame('objects', falselyComplete(statements.applied, delivered, events), []);
      const refused = events.filter(
        ({ verdict, message }) => verdict === 'allow' && message.includes('exceeded quota'),
      );
      if (refused.length === 0) throw new Error('no write was refused after its admission');
      return `${refused.length} writes were refused after their admission`;
    },
  );
  await tally.check(
    'no start or drift is signed more often than there are replicas, and no drift flaps',
    async () => checkRepeats(statements),
  );
}

function checkRepeats({ starts, drift }: Statements): string {
  const changes = drift.flatMap(({ began, ended }) => [
    ...began.map(({ id }) => `began ${id}`),
    ...ended.map(({ id }) => `ended ${id}`),
  ]);
  const all = [...starts.map(({ set }) => `started ${set}`), ...changes];
  const repeated = [...Map.groupBy(all, (text) => text)].filter(([, same]) => same.length > REPLICAS.length);
  expectSame(
    'repeated',
    repeated.map(([text, { length }]) => `${text}: ${length} times`),
    [],
  );
  // A ConfigMap may arrive late, and is never deleted. The quota and the refused Services stay drift.
  const flapping = changes.filter((text, index) =>
    text.startsWith('began')
      ? changes.slice(0, index).includes(text.replace('began', 'ended'))
      : !text.includes('/ConfigMap/'),
  );
  expectSame('flapping', flapping, []);
  const distinct = new Set(all).size;
  return `${all.length - distinct} repeats among ${distinct} starts and changes of drift`;
}
