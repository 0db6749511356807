// SPDX-License-Identifier: Apache-2.0
// Implements `ServerLink`, through which the web UI's thread calls the server's main thread. Results are cached, so that the number of
// visitors does not change the work of the main thread, which also serves admissions.

import { MessageChannel } from 'node:worker_threads';
import { unpackError } from '../../webhook/admission/packed_error.ts';
import { openLruCache } from '../changes/index.ts';
import { type HealthCheck, type ServerLink, UiError, type Updates } from '../site/index.ts';
import type { CallMessage, CallResponse, CallResults, ServerCall } from './messages.ts';

const VITALS_MS = 1_000;
/** The number of change bundles that are cached with their objects. */
const CACHED_BUNDLES = 16;

export interface ServerLinkOptions {
  readonly post: (message: CallMessage) => void;
  readonly updates: Updates;
  readonly recordKey: Uint8Array;
  readonly healthOf: (vitals: CallResults['vitals']) => readonly HealthCheck[];
}

/** `vitals` (metrics), `requests` and `evidence` are cached for a second, and signed statements (`published`) and bundles (`sets`) until they change. */
export function openServerLink({ post, updates, recordKey, healthOf }: ServerLinkOptions): ServerLink {
  const call = <One extends ServerCall>(request: One): Promise<CallResults[One['method']]> =>
    new Promise((resolve, reject) => {
      const { port1, port2 } = new MessageChannel();
      port1.once('message', (response: CallResponse<CallResults[One['method']]>) =>
        'error' in response ? reject(unpackError(response.error)) : resolve(response.value),
      );
      port1.once('close', () =>
        reject(new UiError('UI_UNAVAILABLE', 'the webhook did not respond to the web UI', 'try again')),
      );
      post({ ...request, port: port2 });
    });
  const vitals = cacheResult(() => call({ method: 'vitals' }), VITALS_MS);
  const fresh = () => ({
    published: cacheResult(() => call({ method: 'published' })),
    sets: cacheResult(() => call({ method: 'sets' })),
    requests: cacheResult(() => call({ method: 'requests' }), VITALS_MS),
    evidence: cacheResult(() => call({ method: 'evidence' }), VITALS_MS),
    contents: openLruCache<() => Promise<CallResults['requestContent']>>(CACHED_BUNDLES),
    bundles: openLruCache<() => Promise<CallResults['approvedSet']>>(CACHED_BUNDLES),
  });
  let current = fresh();
  updates.listen((subject) => {
    if (subject === 'statements' || subject === 'project') current = fresh();
  });
  return {
    health: async () => healthOf(await vitals()),
    published: () => current.published(),
    sets: () => current.sets(),
    approvedSet(record) {
      const { bundles } = current;
      const bundle = bundles.get(record) ?? cacheResult(() => call({ method: 'approvedSet', record }));
      bundles.set(record, bundle);
      return bundle();
    },
    requests: () => current.requests(),
    evidence: () => current.evidence(),
    requestContent(environment, set) {
      const [{ contents }, key] = [current, `${set} ${environment}`];
      const content =
        contents.get(key) ?? cacheResult(() => call({ method: 'requestContent', environment, set }));
      contents.set(key, content);
      return content();
    },
    recordKeys: async () => [recordKey],
    signReport: (list) => call({ method: 'signReport', list }),
    vouchForLogin: (text) => call({ method: 'vouchForLogin', text }),
    reread: () => call({ method: 'reread' }),
  };
}

/** Caches the result of a function for a time. A failure is not cached. */
export function cacheResult<T>(read: () => Promise<T>, forMs = Number.POSITIVE_INFINITY): () => Promise<T> {
  let last: { readonly value: Promise<T>; readonly atMs: number } | undefined;
  return () => {
    if (last !== undefined && performance.now() - last.atMs <= forMs) return last.value;
    const value = read();
    last = { value, atMs: performance.now() };
    value.catch(() => {
      if (last?.value === value) last = undefined;
    });
    return value;
  };
}
