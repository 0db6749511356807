// SPDX-License-Identifier: Apache-2.0
// Two replicas share a ledger in PostgreSQL. Each has its own way to the database and its own small disk.
import { field, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import type { Postgres } from '../postgres.ts';
import { waitFor } from '../process.ts';
import { startProxy, type TcpProxy } from './proxy.ts';
import { example, mayMount, PATIENCE, PROJECT, type Replica, startReplica } from './replica.ts';
import { eventsAbout, LEASES, type Scene, waitForEvent } from './scene.ts';

const CAN_RECORD = 'countersign_can_record';
const FULL = 'the disk of the stored inputs is full';

interface Pair {
  readonly one: Replica;
  readonly two: Replica;
  readonly ways: readonly [TcpProxy, TcpProxy];
}

export async function readiness(scene: Scene, postgres: Postgres): Promise<void> {
  const { directory, connection } = scene;
  const ways = [await startProxy(postgres.url), await startProxy(postgres.url)] as const;
  const flags = (way: TcpProxy, readers: string): string[] => [
    ...connection,
    '--ledger',
    way.url,
    '--readers',
    readers,
    '--drain-delay',
    '0',
  ];
  const one = await startReplica(directory, 'one', { flags: flags(ways[0], '1'), project: PROJECT });
  const two = await startReplica(directory, 'two', {
    flags: flags(ways[1], '0'),
    project: PROJECT,
    keysOf: one,
  });
  try {
    await sharedTrouble(scene, { one, two, ways });
    await ownTrouble(scene, { one, two, ways });
  } finally {
    await Promise.all([one, two].map(({ running }) => running.stop('SIGKILL')));
    for (const way of ways) way.close();
  }
}

async function sharedTrouble({ tally, admin }: Scene, { one, two, ways }: Pair): Promise<void> {
  await tally.check('two replicas see each other, and measure the ledger in PostgreSQL', async () => {
    expectSame('answers', [await one.admit(), await two.admit()], ['allowed', 'allowed']);
    await one.waitForMetric('countersign_replicas{state="serving"}', 2);
    await one.waitForMetric('countersign_ledger_records', 2);
    await one.waitForMetric('countersign_ledger_lag_records{stage="journal"}', 0);
    expectSame('a size', Number(await one.metric('countersign_ledger_bytes')) > 8192, true);
    expectSame('/readyz', await one.waitForReadyz(200), { status: 'ready' });
    expectSame('events', await eventsAbout(admin, 'one'), []);
    return undefined;
  });
  await tally.check(
    'if the database is lost for all, both stay ready, refuse with the reason, and report it',
    async () => {
      for (const way of ways) way.set('cut');
      for (const [name, replica] of Object.entries({ one, two })) {
        const event = await waitForEvent(admin, name, 'NoReplicaCanRecord');
        expectParts('the event', String(field(event, 'message')), [
          'stays ready',
          'the database of the ledger',
        ]);
        expectSame('the metric', await replica.metric(CAN_RECORD), 0);
        expectSame('/readyz', (await replica.ask('/readyz')).status, 200);
        expectSame('the answer', await replica.admit(), 'LEDGER_UNAVAILABLE');
        expectSame('it left the Service', replica.running.output().includes('LeftService'), false);
      }
      return undefined;
    },
  );
}

async function ownTrouble({ tally, admin, directory }: Scene, { one, two, ways }: Pair): Promise<void> {
  await tally.check(
    'if only its own way to the database is silent, a replica is not ready, with the reason',
    async () => {
      ways[0].set('silent');
      ways[1].set('open');
      expectParts('/readyz', JSON.stringify(await one.waitForReadyz(503)), ['the database of the ledger']);
      await waitForEvent(admin, 'one', 'LeftService');
      expectSame(
        'the other one',
        [await two.waitForReadyz(200), await two.admit()],
        [{ status: 'ready' }, 'allowed'],
      );
      return undefined;
    },
  );
  await tally.check(
    'a replica that is not ready closes each connection, so that callers move on',
    async () => {
      const dryRun = JSON.stringify({
        ...JSON.parse(example('allowed')),
        request: { ...JSON.parse(example('allowed')).request, dryRun: true },
      });
      const kept = async (replica: Replica): Promise<unknown> =>
        (await replica.ask('/v1/admit', dryRun)).connection;
      expectSame('connections', [await kept(one), await kept(two)], ['close', 'keep-alive']);
      return undefined;
    },
  );
  await tally.check('the replica is ready again without any request, when its way is back', async () => {
    ways[0].set('open');
    await one.waitForMetric(CAN_RECORD, 1);
    expectSame('/readyz', await one.waitForReadyz(200), { status: 'ready' });
    await waitForEvent(admin, 'one', 'Recovered');
    expectSame('the answer', await one.admit(), 'allowed');
    return undefined;
  });
  await tally.check('with its own disk full, a replica is not ready until it is the last one', async () => {
    if (!mayMount(directory)) return 'skipped: this machine mounts no small disk';
    one.fillDisk();
    expectSame('/readyz', await one.waitForReadyz(503), { status: 'not ready', reasons: [FULL] });
    expectSame('the other one ends', await two.running.stop('SIGTERM', 60_000), 0);
    expectSame('/readyz', await one.waitForReadyz(200), { status: 'ready', troubles: [FULL] });
    const lease = await must(admin, 'GET', `${LEASES}/countersign-readiness`);
    const reports = Object.values(Object(field(lease, 'metadata', 'annotations')));
    expectSame(
      'reports',
      reports.map((text) => String(text).replace(/\d+/, 'N')),
      ['failing N one'],
    );
    const refusal = async (): Promise<string | undefined> =>
      [await one.admit()].find((code) => code !== 'allowed');
    expectSame('the answer', await waitFor('a refusal', refusal, PATIENCE), 'INPUTS_UNAVAILABLE');
    one.freeDisk();
    await one.waitForMetric(CAN_RECORD, 1);
    expectSame('the answer', await one.admit(), 'allowed');
    return undefined;
  });
}
