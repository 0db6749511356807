// SPDX-License-Identifier: Apache-2.0
// The pages' side of the link to the server. Answers are kept, so that the number of visitors does not change the work of the main thread.
import { MessageChannel } from 'node:worker_threads';
import { unpackError } from '../../webhook/admission/packed_error.ts';
import { type HealthCheck, type ServerLink, UiError, type Updates } from '../site/index.ts';
import type { Answered, Answers, Asked, Question } from './messages.ts';

const VITALS_MS = 1_000;
/** The number of bundles that are kept with their objects. */
const KEPT_SETS = 16;

export interface LinkFrame {
  readonly post: (question: Question) => void;
  readonly updates: Updates;
  readonly recordKey: Uint8Array;
  readonly healthOf: (vitals: Answers['vitals']) => readonly HealthCheck[];
}

export function openLink({ post, updates, recordKey, healthOf }: LinkFrame): ServerLink {
  const ask = <One extends Asked>(asked: One): Promise<Answers[One['question']]> =>
    new Promise((resolve, reject) => {
      const { port1, port2 } = new MessageChannel();
      port1.once('message', (answered: Answered<Answers[One['question']]>) =>
        'error' in answered ? reject(unpackError(answered.error)) : resolve(answered.value),
      );
      port1.once('close', () =>
        reject(new UiError('UI_UNAVAILABLE', 'the webhook did not answer the pages', 'try again')),
      );
      post({ ...asked, port: port2 });
    });
  const vitals = kept(() => ask({ question: 'vitals' }), VITALS_MS);
  const fresh = () => ({
    published: kept(() => ask({ question: 'published' })),
    sets: kept(() => ask({ question: 'sets' })),
    bundles: new Map<string, () => Promise<Answers['approvedSet']>>(),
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
      const bundle = bundles.get(record) ?? kept(() => ask({ question: 'approvedSet', record }));
      bundles.delete(record);
      bundles.set(record, bundle);
      for (const oldest of [...bundles.keys()].slice(0, -KEPT_SETS)) bundles.delete(oldest);
      return bundle();
    },
    recordKeys: async () => [recordKey],
    signReport: (list) => ask({ question: 'signReport', list }),
    reread: () => ask({ question: 'reread' }),
  };
}

/** Keeps the result of a function for a time. A failure is not kept. */
export function kept<T>(read: () => Promise<T>, forMs = Number.POSITIVE_INFINITY): () => Promise<T> {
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
