// SPDX-License-Identifier: Apache-2.0
// The ServiceMonitor can read the replicas, and alerts and dashboard name only metrics and labels that exist.
import { once } from 'node:events';
import { connect } from 'node:tls';
import { GAUGES } from '../../../webhook/observability/gauges.ts';
import { type ChartObject, dataOf, objectOf } from '../../deploy/objects.ts';
import { call, field } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { queriesOf } from './alerts.ts';
import type { Replica } from './kubelet.ts';
import type { Scene } from './scene.ts';

/** Prometheus adds these labels to every series, and the metric `up` for each target. */
const OF_PROMETHEUS = ['up', 'job', 'namespace', 'pod'];

/** The names of metrics and labels in a query: each word before a selector, in a selector, or in a grouping. */
function namesIn(query: string): string[] {
  const bare = query.replaceAll(/"[^"]*"/g, '""');
  const groups = [...bare.matchAll(/(?:by|ignoring) \(([^)]*)\)/g)].flatMap(
    (match) => match[1]?.split(', ') ?? [],
  );
  return [...groups, ...(bare.match(/\w+(?=\{|!?=~?")|countersign_\w+/g) ?? [])];
}

/** The names of the metrics that a page declares or has series of, and of their labels. */
const namesOn = (page: string): string[] => page.match(/(?<=^# TYPE )\w+|^\w+|(?<=[{,])\w+(?==")/gm) ?? [];

/**
 * @param rendered the objects of the release
 * @param stored the Secrets of its namespace
 */
export async function metrics(
  { admin, tally }: Scene,
  replicas: readonly Replica[],
  { rendered, stored }: Readonly<Record<'rendered' | 'stored', readonly ChartObject[]>>,
): Promise<void> {
  const endpoint = field(objectOf(rendered, 'ServiceMonitor'), 'spec', 'endpoints', 0);
  const member = (...path: string[]): string => {
    const [name, key] = ['name', 'key'].map((last) => String(field(endpoint, ...path, last)));
    return dataOf(stored, 'Secret', name ?? '')[key ?? ''] ?? '';
  };
  const scraper = { token: member('authorization', 'credentials'), ca: member('tlsConfig', 'ca', 'secret') };
  const scrape = (changes: object): Promise<{ status: number; message: string }[]> =>
    Promise.all(replicas.map(({ access }) => call({ ...access, ...changes }, 'GET', '/metrics')));

  await tally.check(
    "the ServiceMonitor's token, CA and server name reach each replica, and another token does not",
    async () => {
      const statuses = async (changes: object): Promise<number[]> =>
        (await scrape(changes)).map(({ status }) => status);
      expectSame('with the token', await statuses(scraper), [200, 200, 200]);
      expectSame('with another', await statuses({ token: 'x'.repeat(32) }), [403, 403, 403]);
      const servername = String(field(endpoint, 'tlsConfig', 'serverName'));
      for (const { access } of replicas) {
        const socket = connect(Number(new URL(access.url).port), '127.0.0.1', { servername, ca: scraper.ca });
        await once(socket, 'secureConnect').finally(() => socket.destroy());
      }
      return undefined;
    },
  );

  await tally.check('alerts and dashboard name only metrics and labels that exist', async () => {
    const pages = [...(await scrape(scraper)), await call(admin, 'GET', '/metrics')];
    // This Project has no receiver, so the gauge is declared on the page but has no series with its labels.
    const [, ...ofReceivers] = GAUGES.notify_up;
    const known = new Set([
      ...OF_PROMETHEUS,
      ...ofReceivers,
      ...pages.flatMap(({ message }) => namesOn(message)),
    ]);
    const used = new Set(queriesOf(rendered).flatMap(namesIn));
    expectSame(
      'unknown',
      [...used].filter((name) => !known.has(name)),
      [],
    );
    return `${used.size} names`;
  });
}
