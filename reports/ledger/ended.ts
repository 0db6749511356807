// SPDX-License-Identifier: Apache-2.0
// Keys and logs that have ended. Anybody who gets hold of such a key can write any time into a record. So only a kept checkpoint
// proves what is older.
import {
  checkpointOf,
  type Reader,
  type Row,
  type SignedCheckpoint,
  type SigstoreBundle,
  type Trust,
} from '../../attest/index.ts';

/** The trusted keys and logs, and the time now. */
export interface Believed {
  readonly trust: Trust;
  readonly now: Date;
}

/** A key or a log that has ended, and how many entries the checkpoint covers that was kept from before, if there is one. */
export interface Ended {
  readonly keptSize?: number;
}

/** Whether the key or the log of a bundle has ended by now. The shape of the bundle must have been checked before. */
export function endedOf(
  { verificationMaterial }: SigstoreBundle,
  { trust, now }: Believed,
): Ended | undefined {
  const { publicKey, tlogEntries } = verificationMaterial;
  const key = trust.keys.find(({ id }) => id === publicKey.hint);
  if (key !== undefined && isOver(key, now)) return sizeOf(key.kept);
  const ids = new Set(tlogEntries.map(({ logId }) => logId.keyId));
  const log = trust.logs.find(({ id, validUntil }) => ids.has(id) && isAfter(now, validUntil));
  return log === undefined ? undefined : sizeOf(log.final);
}

const sizeOf = (kept: { readonly size: number } | undefined): Ended =>
  kept === undefined ? {} : { keptSize: kept.size };

const isOver = ({ notAfter, revokedAt }: Trust['keys'][number], now: Date): boolean =>
  isAfter(now, notAfter) || (revokedAt !== undefined && now.getTime() >= Date.parse(revokedAt));

const isAfter = (now: Date, end: string | undefined): boolean =>
  end !== undefined && now.getTime() > Date.parse(end);

/**
 * The bundle of a row. If its key or its log has ended, its proof leads to the kept checkpoint, by which it holds for good.
 * Rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_CORRUPT
 */
export async function bundleOf(
  reader: Reader,
  row: Row,
  believed: Believed | undefined,
): Promise<SigstoreBundle> {
  const bundle = await reader.bundle(row);
  const size = believed === undefined ? undefined : endedOf(bundle, believed)?.keptSize;
  const kept = size === undefined || row.number >= size ? undefined : await checkpointOver(reader, size);
  return kept === undefined ? bundle : reader.bundle(row, kept);
}

/** The ledger's own checkpoint of that size. Verifying the bundle shows whether it is the kept one. */
async function checkpointOver(reader: Reader, size: number): Promise<SignedCheckpoint | undefined> {
  const [stored] = await reader.rows.checkpointsAfter(size - 1, 1);
  return stored?.size === size ? checkpointOf(stored, reader.origin, reader.publicKey) : undefined;
}
