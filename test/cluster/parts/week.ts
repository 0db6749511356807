// SPDX-License-Identifier: Apache-2.0
// A week of life in fast forward, with two replicas on PostgreSQL: no wrong denial and no wrong allow.
import { join } from 'node:path';
import { field, run as runProgram } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import type { PartSetting } from '../part.ts';
import { LAUNCHER } from '../serve.ts';
import { liveWeek } from '../week/days.ts';
import { type Stage, startStage } from '../week/stage.ts';
import { startWholeCluster } from '../whole.ts';
import { createNamespace } from '../workloads.ts';

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const people = ['pipeline', 'alice', 'mallory'];
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'), {
    people,
    nodeGraceSeconds: 5,
  });
  try {
    await createNamespace(cluster.access, 'shop');
    const stage = await startStage(cluster, directory);
    try {
      await liveWeek(stage, tally);
      await tally.check(
        'the ledger has no denial of Kubernetes, no allow of the intruder, and tells the week',
        () => audit(stage),
      );
      await tally.check('the ledger verifies', async () => {
        const args = [LAUNCHER, 'records', 'verify', '--state', stage.state, '--ledger', stage.postgres.url];
        const { code, stdout, stderr } = await runProgram(process.execPath, args);
        expectSame(`exit code (${stdout}${stderr})`, code, 0);
        return undefined;
      });
    } finally {
      await stage.stop();
    }
  } finally {
    await cluster.stop();
  }
}

async function audit(stage: Stage): Promise<string> {
  const statements = await stage.statements();
  const ofType = (part: string): readonly unknown[] =>
    statements.filter(({ type }) => type.includes(part)).map(({ predicate }) => predicate);
  const decisions = ofType('deployment-decision');
  const usersWith = (verdict: string): readonly string[] => [
    ...new Set(
      decisions
        .filter((one) => field(one, 'verdict') === verdict)
        .map((one) => String(field(one, 'requester', 'id'))),
    ),
  ];
  // Alice tried her fix until the break-glass had arrived.
  expectSame(
    'denied users',
    usersWith('deny')
      .filter((user) => user !== 'alice')
      .sort(),
    ['mallory', 'pipeline'],
  );
  expectSame('the intruder is allowed', usersWith('allow').includes('mallory'), false);
  expectSame('users with errors', usersWith('error'), []);
  const relations = decisions
    .map((one) => field(one, 'previous', 'relation'))
    .filter((one) => one !== undefined);
  expectSame('relations', [...new Set(relations)], ['supersedes', 'rollback-to']);
  expectSame('statuses', [...new Set(ofType('/applied/').map((one) => field(one, 'status')))], ['complete']);
  expectParts('actors', decisions.map((one) => field(one, 'actor', 'class')).join(), [
    'deliverer',
    'controller',
    'break-glass',
  ]);
  // The database was down for an hour from the 96th hour on. The records of that time were written afterwards.
  const times = decisions.map(
    (one) => [Date.parse(String(field(one, 'time'))), field(one, 'actor', 'class')] as const,
  );
  const startMs = times[0]?.[0] ?? 0;
  const during = times.filter(([ms]) => ms - startMs > 96.4 * 3_600_000 && ms - startMs < 96.9 * 3_600_000);
  expectSame(
    'classes of the admissions during the outage',
    [...new Set(during.map(([, kind]) => kind))],
    ['controller'],
  );
  expectSame('coverage gaps', ofType('coverage-gap'), []);
  return `${decisions.length} decisions`;
}
