// SPDX-License-Identifier: Apache-2.0
// Starts servers that reach the API server with a service account, and reads their logs and metrics.
import { mkdirSync, readFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type Access, field } from '../api.ts';
import { type Serve, type ServeSettings, serveSettings, startServe } from '../serve.ts';

/** A running server. */
export interface Replica extends Serve {
  readonly settings: ServeSettings;
  /** The lines of its log about audits with one of these results. */
  readonly logged: (...results: string[]) => readonly unknown[];
  /** The value of a time series without the prefix `countersign_`. Undefined if there is none. */
  readonly metric: (series: string) => Promise<number | undefined>;
}

/** Starts a server with a state folder of its own. Its namespace is `countersign`. */
export async function startReplica(
  { directory, account }: { readonly directory: string; readonly account: Access },
  name: string,
  flags: readonly string[],
): Promise<Replica> {
  const folder = join(directory, name);
  mkdirSync(folder, { recursive: true });
  const settings = { ...(await serveSettings(folder)), env: { POD_NAME: name } };
  const common = ['--kubeconfig', account.kubeconfig, '--project', join(directory, 'countersign.yaml')];
  const serve = await startServe(settings, name, [...common, '--drain-delay', '0', ...flags]);
  return {
    ...serve,
    settings,
    logged: (...results) =>
      serve.running
        .output()
        .split('\n')
        .filter((line) => line.startsWith('{') && line.endsWith('}'))
        .map((line): unknown => JSON.parse(line))
        .filter(
          (line) => field(line, 'event') === 'audit' && results.includes(String(field(line, 'result'))),
        ),
    metric: async (series) => {
      const start = `countersign_${series} `;
      const line = (await metricsOf(serve, settings)).split('\n').find((one) => one.startsWith(start));
      return line === undefined ? undefined : Number(line.slice(start.length));
    },
  };
}

function metricsOf({ url }: Serve, { state }: ServeSettings): Promise<string> {
  const ca = readFileSync(join(state, 'ca.crt'));
  return new Promise((resolve, reject) => {
    get(`${url}/metrics`, { ca, agent: false }, (response) => resolve(text(response))).on('error', reject);
  });
}
