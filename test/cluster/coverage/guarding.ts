// SPDX-License-Identifier: Apache-2.0
// A real server with a protected environment, a ledger in PostgreSQL, and only the rights that the chart grants.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openChartRenderer, renderChart } from '../../../scripts/manifests.ts';
import { objectsOf } from '../../deploy/objects.ts';
import { serviceAccount } from '../accounts.ts';
import { type Access, call, field, must } from '../api.ts';
import type { Tally } from '../checks/tally.ts';
import { type Office, openOffice } from '../delivery/office.ts';
import { waitUntilGuarded } from '../delivery/scene.ts';
import type { Postgres } from '../postgres.ts';
import { createConfiguration, until } from '../registration/scene.ts';
import { type Serve, serveSettings, startServe } from '../serve.ts';

export interface Guarding {
  readonly admin: Access;
  readonly tally: Tally;
  readonly office: Office;
  readonly postgres: Postgres;
  /** Starts the server, and waits until it is ready and the API server asks it. */
  start(): Promise<void>;
  stop(): Promise<unknown>;
  /** The logs of all runs. */
  log(): string;
  metrics(): Promise<string>;
  /** The predicates of the records that some flags of `records export` select, the oldest first. */
  recorded(...flags: readonly string[]): Promise<readonly unknown[]>;
}

async function installRights(admin: Access): Promise<Access> {
  const environments = [{ name: 'production', require: ['record'] }];
  const values = {
    ...{
      image: { repository: 'registry.example/countersign', tag: '1' },
      warnOnly: false,
      audit: { everySeconds: 0 },
    },
    postgres: { url: 'postgres://countersign@db.example/ledger' },
    project: JSON.stringify({ kind: 'Project', environments }),
  };
  const renderer = openChartRenderer();
  const text = await renderChart(renderer, [JSON.stringify(values)]).finally(() => renderer.close());
  for (const object of objectsOf(text).filter(({ kind }) => kind.includes('Role'))) {
    const within = object.kind.startsWith('Cluster') ? '' : '/namespaces/countersign';
    await must(
      admin,
      'POST',
      `/apis/rbac.authorization.k8s.io/v1${within}/${object.kind.toLowerCase()}s`,
      object,
    );
  }
  await createConfiguration(admin);
  return serviceAccount(admin, 'countersign', 'countersign');
}

export async function openGuarding(
  frame: Pick<Guarding, 'admin' | 'tally' | 'postgres'>,
  directory: string,
): Promise<Guarding> {
  const { admin, postgres } = frame;
  const settings = await serveSettings(directory);
  const [account, url] = [await installRights(admin), `https://127.0.0.1:${settings.port}`];
  const office = await openOffice(directory, {
    environment: { completeWithin: '1s' },
    project: { ledger: { directory: settings.state, onFailure: 'spool' } },
  });
  const runs: Serve[] = [];
  const ask = (path: string) =>
    call({ ...admin, url, token: '', ca: readFileSync(join(settings.state, 'ca.crt'), 'utf8') }, 'GET', path);
  return {
    ...{ ...frame, office },
    async start() {
      const serve = await startServe(settings, `run-${runs.length}`, [
        ...['--project', office.projectFile, '--ledger', postgres.url, '--kubeconfig', account.kubeconfig],
        ...[
          '--register',
          '--url',
          url,
          '--namespace',
          'countersign',
          '--threads',
          '1',
          '--readers',
          '0',
          '--drain-delay',
          '0',
        ],
      ]);
      runs.push(serve);
      await until('the server is ready', async () => (await ask('/readyz')).status === 200);
      await until('the configuration is current', () =>
        serve.running.output().includes('"result":"current"'),
      );
      if (runs.length === 1) await waitUntilGuarded(admin, serve);
    },
    stop: async () => runs.at(-1)?.running.stop('SIGTERM', 60_000),
    log: () => runs.map(({ running }) => running.output()).join(''),
    metrics: async () => (await ask('/metrics')).message,
    async recorded(...flags) {
      const text = await office.must(
        'records',
        'export',
        '--state',
        join(directory, 'reader'),
        '--ledger',
        postgres.url,
        ...flags,
      );
      return (text.match(/^\{.*/gm) ?? []).toReversed().map((line) => {
        const payload = String(field(JSON.parse(line), 'dsseEnvelope', 'payload'));
        return field(JSON.parse(Buffer.from(payload, 'base64').toString()), 'predicate');
      });
    },
  };
}
