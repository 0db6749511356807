// SPDX-License-Identifier: Apache-2.0
// A server without a connection to the API server. Its ledger is in PostgreSQL, and its spool is on a small disk.
import { expectParts, expectSame } from '../checks/tally.ts';
import type { Postgres } from '../postgres.ts';
import { waitFor } from '../process.ts';
import { startProxy } from './proxy.ts';
import { example, mayMount, PATIENCE, PROJECT, startReplica } from './replica.ts';
import type { Scene } from './scene.ts';

const SPOOLING = `${PROJECT}ledger: {directory: state, onFailure: spool, spool: disk}
`;
const SPOOLED = 'countersign_ledger_lag_records{stage="spool"}';

export async function spool({ tally, directory }: Scene, postgres: Postgres): Promise<void> {
  const way = await startProxy(await postgres.database());
  const flags = ['--ledger', way.url, '--readers', '0'];
  const replica = await startReplica(directory, 'spooling', { flags, project: SPOOLING, state: 'state' });
  try {
    await tally.check(
      'with a spool, a silent database is a metric, and requests are soon answered again',
      async () => {
        expectSame('the answer', await replica.admit(), 'allowed');
        way.set('silent');
        expectParts(
          'the first answer',
          (await replica.ask('/v1/admit?timeout=1s', example('allowed'))).text,
          ['[DEADLINE]'],
        );
        await replica.waitForMetric('countersign_trouble{part="ledger"}', 1);
        const isSpooled = async (): Promise<true | undefined> =>
          (await replica.ask('/v1/admit?timeout=2s', example('allowed'))).text.includes(
            '"record":"spooled-',
          ) || undefined;
        await waitFor('a record goes to the spool', isSpooled, PATIENCE);
        expectSame('it can record', await replica.metric('countersign_can_record'), 1);
        expectSame('records wait', Number(await replica.metric(SPOOLED)) > 0, true);
        return undefined;
      },
    );
    await tally.check(
      'if the spool is full too, a server without a connection cannot record but stays ready',
      async () => {
        if (!mayMount(directory)) return 'skipped: this machine mounts no small disk';
        replica.fillDisk();
        await replica.waitForMetric('countersign_can_record', 0);
        const { status, text } = await replica.ask('/readyz');
        expectParts(`/readyz`, `${status} ${text}`, [
          '200 ',
          'the database of the ledger',
          'the disk of the spool is full',
        ]);
        replica.freeDisk();
        await replica.waitForMetric('countersign_can_record', 1);
        return undefined;
      },
    );
    await tally.check('the spool empties without any request, when the database is back', async () => {
      way.set('open');
      await replica.waitForMetric('countersign_trouble{part="ledger"}', 0);
      await replica.waitForMetric(SPOOLED, 0);
      return undefined;
    });
    await tally.check('a server stops although its database is silent', async () => {
      way.set('silent');
      await replica.waitForMetric('countersign_trouble{part="ledger"}', 1);
      expectSame('exit code', await replica.running.stop('SIGTERM', 90_000), 0);
      return undefined;
    });
  } finally {
    await replica.running.stop('SIGKILL');
    way.close();
  }
}
