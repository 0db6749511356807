// SPDX-License-Identifier: Apache-2.0
// Two replicas on one PostgreSQL ledger, with a clock that the suite moves. It starts eight days ago, so that certificates stay valid.
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openPostgresRows } from '../../../attest/ledger/postgres/index.ts';
import { call, field, must } from '../api.ts';
import { type Approved, type Office, openOffice } from '../delivery/office.ts';
import { waitUntilGuarded } from '../delivery/scene.ts';
import { type Postgres, startPostgres } from '../postgres.ts';
import { freePort } from '../process.ts';
import { type Balancer, startBalancer } from '../registration/balancer.ts';
import { until, untilLogged } from '../registration/scene.ts';
import { type Serve, startServe } from '../serve.ts';
import type { WholeCluster } from '../whole.ts';

const HOUR_MS = 3_600_000;

export interface Stage {
  readonly cluster: WholeCluster;
  readonly office: Office;
  readonly postgres: Postgres;
  readonly balancer: Balancer;
  /** The state folder of a replica that runs all week. */
  readonly state: string;
  pass(hours: number): void;
  /** Has a set approved, publishes it, and waits until both replicas know it. */
  release(objects: readonly object[]): Promise<Approved>;
  /** Kills the second replica, and starts one with an empty state folder. */
  replaceReplica(): Promise<void>;
  /** The type and the predicate of every statement in the ledger. */
  statements(): Promise<readonly { readonly type: string; readonly predicate: unknown }[]>;
  stop(): Promise<unknown>;
}

export async function startStage(cluster: WholeCluster, directory: string): Promise<Stage> {
  const clock = join(directory, 'clock');
  let shiftMs = 0;
  const pass = (hours: number): void => {
    shiftMs += hours * HOUR_MS;
    writeFileSync(`${clock}.new`, String(Math.round(shiftMs)));
    renameSync(`${clock}.new`, clock);
  };
  pass(-8 * 24);
  const [postgres, balancer] = await Promise.all([startPostgres(), startBalancer()]);
  const office = await openOffice(directory, {
    now: () => new Date(Date.now() + shiftMs),
    project: { deliverers: [{ name: 'pipeline', users: ['pipeline'], tools: ['kubectl'] }] },
  });
  await must(cluster.access, 'POST', '/api/v1/namespaces', { metadata: { name: 'countersign' } });
  await must(cluster.access, 'POST', '/api/v1/namespaces/countersign/secrets', {
    metadata: { name: 'keys' },
  });

  async function start(name: string): Promise<Serve & { readonly port: number }> {
    const env = {
      POD_NAME: name,
      WEEK_CLOCK: clock,
      NODE_OPTIONS: `--require ${join(import.meta.dirname, 'clock.cjs')}`,
    };
    const settings = { state: join(directory, name), port: await freePort(), directory, env };
    const serve = await startServe(settings, name, [
      ...[
        '--project',
        office.projectFile,
        '--ledger',
        postgres.url,
        '--kubeconfig',
        cluster.access.kubeconfig,
      ],
      ...[
        '--register',
        '--url',
        balancer.url,
        '--secret',
        'keys',
        '--threads',
        '1',
        '--readers',
        '0',
        '--drain-delay',
        '0',
      ],
    ]);
    return { ...serve, port: settings.port };
  }
  const first = await start('a');
  let second = await start('b');
  balancer.use([first.port, second.port]);
  await waitUntilGuarded(cluster.access, first);

  return {
    ...{ cluster, office, postgres, balancer, pass, state: join(directory, 'a') },
    async release(objects) {
      const approved = await office.approve(objects);
      await office.must('publish', approved.bundle);
      await Promise.all([first, second].map((one) => untilLogged(one, `"record":"${approved.record}"`)));
      // After a jump of the clock, each source counts as failing until its next poll.
      for (const { url } of [first, second]) {
        const replica = { ...cluster.access, url, ca: readFileSync(join(directory, 'a', 'ca.crt'), 'utf8') };
        await until(
          'no source blocks',
          async () =>
            !/^countersign_record_source_blocking\S* 1$/m.test(
              (await call(replica, 'GET', '/metrics')).message,
            ),
        );
      }
      return approved;
    },
    async replaceReplica() {
      balancer.use([first.port]);
      await balancer.disconnect();
      await second.running.stop('SIGKILL');
      second = await start('c');
      // The new replica answers alone at first, so that the next checks show what it has learnt from the ledger.
      balancer.use([second.port, second.port, second.port, first.port]);
      await balancer.disconnect();
    },
    async statements() {
      const rows = await openPostgresRows(postgres.url);
      try {
        return (await rows.entries(0, await rows.size())).map(({ payload }) => {
          const statement: unknown = JSON.parse(Buffer.from(payload).toString());
          return {
            type: String(field(statement, 'predicateType')),
            predicate: field(statement, 'predicate'),
          };
        });
      } finally {
        await rows.close();
      }
    },
    async stop() {
      await Promise.all([first, second].map(({ running }) => running.stop('SIGTERM')));
      balancer.close();
      await postgres.stop();
    },
  };
}
