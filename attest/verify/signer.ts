// SPDX-License-Identifier: Apache-2.0
// Finds the key that signed a record in the trust file, and checks that it is trusted for this use, environment and time.
import { quoteShort } from '../../base/escape/quote.ts';
import type { KeyUse, LoadedKey, Trust } from '../trust/index.ts';
import { refuse } from './refusal.ts';
import type { EntryShape } from './shape.ts';

/** The use (kind of statement) and environment that a key must be trusted for. Without an environment, a key for any environment passes. */
export interface KeyPurpose {
  readonly use: KeyUse;
  readonly environment?: string;
}

/**
 * Returns the trusted key that a Sigstore bundle points at. The hint comes from the sender and only selects one of the verifier's own keys.
 * A key inside the bundle counts for nothing (cosign GHSA-fx35-mq7g-6g98).
 */
export function trustedKeyFor(hint: string, trust: Trust, { use, environment }: KeyPurpose): LoadedKey {
  // An SSH key may have one entry for each environment.
  const entries = trust.keys.filter(({ id }) => id === hint);
  const key =
    entries.find(({ environments }) => environments.some((name) => name === environment)) ??
    entries[0] ??
    refuse('KEY_UNKNOWN', `no trusted key has the id ${quoteShort(hint)}`);
  const name = JSON.stringify(key.name);
  if (!key.uses.includes(use)) refuse('KEY_USE', `key ${name} is not trusted for ${use}`);
  if (key.environments.length === 0)
    refuse('KEY_ENVIRONMENT', `key ${name} is not trusted for any environment`);
  const isEverywhere = key.environments.includes('*');
  if (environment !== undefined && !isEverywhere && !key.environments.includes(environment))
    refuse('KEY_ENVIRONMENT', `key ${name} is not trusted for environment ${quoteShort(environment)}`);
  return key;
}

/**
 * Whether a log entry is proved by exactly the checkpoint (signed root of the ledger) that the trust file keeps for this key, as `kept`.
 * The signature is then older than the key's expiry or revocation, so a later thief of the key cannot backdate one.
 *
 * An index below the size of that checkpoint is not enough: a thief of the log's key too could build another log with entries at any index.
 * The caller checks that the entries are valid.
 */
export function isCoveredByKeptCheckpoint({ kept }: LoadedKey, entries: readonly EntryShape[]): boolean {
  if (kept === undefined) return false;
  const { origin, logId, size, root } = kept;
  return entries.some(
    ({ checkpoint, logId: id }) =>
      checkpoint.origin === origin &&
      id === logId &&
      checkpoint.size === size &&
      Buffer.compare(checkpoint.root, root) === 0,
  );
}

/**
 * Refuses a key outside its period of validity. A key with dates needs a time to compare with, so an expired key never passes by default.
 * @param isCovered whether the signature is known to be older than the end of its key; absent if kept checkpoints do not apply
 */
export function checkKeyTime(key: LoadedKey, at: Date | undefined, isCovered?: boolean): void {
  const name = JSON.stringify(key.name);
  const { notBefore, notAfter, revokedAt } = key;
  if ([notBefore, notAfter, revokedAt].every((date) => date === undefined)) return;
  const time = at?.getTime() ?? Number.NaN;
  if (Number.isNaN(time))
    refuse('KEY_TIME', `key ${name} has dates, but no time was given to compare them with`);
  if (notBefore !== undefined && time < Date.parse(notBefore))
    refuse('KEY_TIME', `key ${name} is not valid before ${notBefore}`);
  if (isCovered === true) return;
  const but =
    key.kept === undefined || isCovered === undefined
      ? ''
      : ', except for records that the kept checkpoint proves';
  if (notAfter !== undefined && time > Date.parse(notAfter))
    refuse('KEY_TIME', `key ${name} is not valid after ${notAfter}${but}`);
  if (revokedAt !== undefined && time >= Date.parse(revokedAt))
    refuse('KEY_TIME', `key ${name} was revoked at ${revokedAt}${but}`);
}
