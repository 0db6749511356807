// SPDX-License-Identifier: Apache-2.0
// Decides which signing keys the web UI trusts for releases and for the webhook's statements. Anybody who can write to a shared ledger can
// add records with a key of their own, and those must not count.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Trust } from '../../attest/trust/index.ts';
import { VerificationRefusal } from '../../attest/verify/refusal.ts';
import { checkKeyTime, trustedKeyFor } from '../../attest/verify/signer.ts';
import { sharedRuns } from '../../base/async.ts';
import type { Project } from '../../engine/config/project.ts';
import { trustOf } from '../../project/people/standing.ts';
import { readTrustFile } from '../../project/trust_file.ts';
import type { Sources } from '../site/index.ts';

export interface TrustedRecordKeys {
  readonly project: Project | undefined;
  /** The public keys (SPKI DER) that may sign statements about applied sets. The keys of pipelines may not. */
  readonly webhook: readonly Uint8Array[];
  /** Whether this key was allowed to sign a check for the environment at that time. */
  mayRelease(key: Uint8Array, environment: string, time: Date): boolean;
}

/** Returns the function that gives the keys. The result stays the same object until the Project changes. */
export function followKeys(sources: Sources): () => Promise<TrustedRecordKeys> {
  let [last, hasOwn] = [keysOf([], undefined), false];
  // A state folder gets its key only with the first record, so a result without own keys is read again.
  const isCurrent = (): boolean => hasOwn && last.project === sources.found()?.project;
  // A page asks for many environments at once.
  const read = sharedRuns(async () => {
    if (isCurrent()) return;
    const own = await ownKeys(sources);
    [last, hasOwn] = [keysOf(own, sources.found()?.project), own.length > 0];
  });
  return async () => {
    if (!isCurrent()) await read();
    return last;
  };
}

async function ownKeys({ server, place, webhookKeys }: Sources): Promise<readonly Uint8Array[]> {
  if (server !== undefined) return server.recordKeys();
  if (webhookKeys !== undefined) return webhookKeys;
  const file = join(place.state, 'trust.json');
  return existsSync(file) ? readTrustFile(file).keys.map(({ der }) => der) : [];
}

/** `own` are the keys of this server. The Project's `webhookKeys` names further keys of the webhook, such as earlier ones. */
function keysOf(own: readonly Uint8Array[], project: Project | undefined): TrustedRecordKeys {
  const trust = project && trustOf(project);
  const earlier = (trust?.keys ?? []).filter(({ name }) => project?.webhookKeys?.includes(name));
  return {
    project,
    webhook: [...own, ...earlier.map(({ der }) => der)],
    mayRelease(key, environment, time) {
      const isSame = (der: Uint8Array): boolean => Buffer.compare(der, key) === 0;
      const listed = trust?.keys.find(({ der }) => isSame(der));
      // The limits that the Project gives a key also hold for the key of this server.
      if (trust === undefined || listed === undefined) return own.some(isSame);
      return isValid(listed.id, trust, environment, time);
    },
  };
}

function isValid(id: string, trust: Trust, environment: string, time: Date): boolean {
  try {
    checkKeyTime(trustedKeyFor(id, trust, { use: 'record', environment }), time);
    return true;
  } catch (error) {
    if (error instanceof VerificationRefusal) return false;
    throw error;
  }
}
