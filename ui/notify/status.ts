// SPDX-License-Identifier: Apache-2.0
// The state of receivers for the health checks and the metrics. It comes from the outbox, so every replica reports the same.
import type { ReceiverStatus } from '../../webhook/observability/receivers.ts';
import type { Sources } from '../site/index.ts';
import { openOutbox } from './outbox.ts';
import { type Progress, readProgress } from './progress.ts';
import { type Receiver, receiversOf } from './receivers.ts';

/** @param own why this replica cannot work for the receiver */
export const statusOf = (
  { url, to }: Receiver,
  { fault, failure, queue, dropped }: Progress,
  own?: string,
): ReceiverStatus => ({ name: url, to, failure: own ?? fault ?? failure, queued: queue.length, dropped });

/** The state that a server has stored, for `countersign status` beside its ledger. Empty if none can be read. */
export async function storedStatuses(
  sources: Pick<Sources, 'found' | 'clusterName' | 'place' | 'host'>,
): Promise<readonly ReceiverStatus[]> {
  const receivers = receiversOf(sources.found()?.project, sources.clusterName);
  if (receivers.length === 0) return [];
  const outbox = openOutbox(sources.place, sources.host.now);
  const stored = await outbox
    .read(receivers.map(({ key }) => key))
    .catch(() => new Map<string, string>())
    .finally(outbox.close);
  return receivers
    .filter(({ key }) => stored.has(key))
    .map((one) => statusOf(one, readProgress(stored.get(one.key))));
}
