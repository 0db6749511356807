// SPDX-License-Identifier: Apache-2.0
// Delivers the files of `countersign adopt`. They describe what already runs, so they are never applied.
import { isSecretId } from '../../engine/delivery/drift/inspection.ts';
import { objectName } from '../people/sets/change_text.ts';
import { type Apply, ApplyError, type InCluster, type Objects } from './deployment.ts';

const MARK = Buffer.from(
  JSON.stringify({ metadata: { annotations: { 'countersign.dev/adopted': 'true' } } }),
);

/** Annotates each Secret. The server never reads Secrets, and learns their keys from that admission. */
export function adopting(objects: Objects, { cluster }: Pick<InCluster, 'cluster'>): Apply {
  return async () => {
    for (const id of [...objects.keys()].filter(isSecretId)) {
      const { isDone, message } = await cluster.patch(id, MARK);
      if (!isDone)
        throw new ApplyError('cluster', `${objectName(id)}: ${message}`, [
          'next: remove the cause, or run countersign adopt again if the Secret has changed',
        ]);
    }
  };
}
