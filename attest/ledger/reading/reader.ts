// SPDX-License-Identifier: Apache-2.0
// Makes inclusion and consistency proofs from the rows of a ledger, in a file or in PostgreSQL. It needs neither the log's private key nor
// write access.
import { createPublicKey, type KeyObject } from 'node:crypto';
import {
  consistencyProof,
  type Hash,
  hashLeaf,
  inclusionProof,
  isSignedBy,
  type NodeReader,
  noteKeyId,
  positionOf,
  readCheckpoint,
  rootFromProof,
  rootOf,
  type TrustedRoot,
  trustedRootOf,
} from '../../log/index.ts';
import { assembleRecord, type SigstoreBundle } from '../bundle.ts';
import { envelopeOf } from '../entry.ts';
import { corrupt } from '../failure.ts';
import { leafBody } from '../grow.ts';
import { readRemoval, removalRuleLookup } from '../parts/removal.ts';
import type { LedgerIdentity, StoredCheckpoint } from '../stored.ts';
import type { LedgerRow, RowReader } from './rows.ts';

/** A checkpoint that the log signed; `note` is the signed note (C2SP tlog-checkpoint). */
export interface SignedCheckpoint {
  readonly size: number;
  readonly root: Hash;
  readonly note: string;
}

/** Makes proofs from the rows of a ledger, and checks each proof before returning it. Rejects with {AttestError} LEDGER_* */
export interface LedgerReader {
  readonly rows: RowReader;
  readonly origin: string;
  /** Ed25519. */
  readonly publicKey: KeyObject;
  /** The newest checkpoint; undefined if the ledger has no records yet. */
  newest(): Promise<SignedCheckpoint | undefined>;
  /** The Sigstore bundle of a row. Its proof uses the checkpoint with which the row was first issued, or the checkpoint `over`. */
  bundle(row: LedgerRow, over?: SignedCheckpoint): Promise<SigstoreBundle>;
  /** Proves that the tree with `size` leaves continues the tree with `earlier` leaves. */
  consistency(earlier: number, size: number): Promise<readonly Hash[]>;
  /** The root of the first `size` leaves, computed from the stored nodes. */
  root(size: number): Promise<Hash>;
  trustedRoot(): TrustedRoot;
  /** Returns a function that names the retention rule that removed a record. If it returns undefined, the record must still exist. */
  removedBy(): Promise<(index: number) => string | undefined>;
}

/** Opens a reader after reading the identity of the ledger. Rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_CORRUPT */
export async function openLedgerReader(rows: RowReader): Promise<LedgerReader> {
  const identity = await rows.identity();
  const publicKey = keyOf(identity);
  const { origin, created } = identity;
  const logId = noteKeyId(origin, publicKey);
  const signed = (stored: StoredCheckpoint): SignedCheckpoint => checkpointOf(stored, origin, publicKey);
  return {
    rows,
    origin,
    publicKey,
    newest: async () => {
      const stored = await rows.lastCheckpoint();
      return stored === undefined ? undefined : signed(stored);
    },
    bundle: async (row, over) => {
      const stored = over ?? (await rows.checkpointOver(row.number));
      if (stored === undefined) throw corrupt(`entry ${row.number} has no checkpoint`);
      return provedBundle(rows, { row, checkpoint: over ?? signed(stored), logId });
    },
    consistency: async (earlier, size) => withNodes(rows, (read) => consistencyProof(earlier, size, read)),
    root: async (size) => withNodes(rows, (read) => rootOf(size, read)),
    trustedRoot: () => trustedRootOf(origin, publicKey, new Date(created)),
    removedBy: async () =>
      removalRuleLookup(
        (await rows.removals()).flatMap((note) => readRemoval(note, origin, publicKey) ?? []),
      ),
  };
}

function keyOf({ publicKey }: LedgerIdentity): KeyObject {
  try {
    return createPublicKey({ key: Buffer.from(publicKey), format: 'der', type: 'spki' });
  } catch (cause) {
    throw corrupt('its key cannot be read', cause);
  }
}

/** Reads a checkpoint that somebody has saved; undefined unless this ledger has signed it. */
export function keptCheckpoint(
  note: string,
  { origin, publicKey }: LedgerReader,
): SignedCheckpoint | undefined {
  const read = readCheckpoint(note);
  const isOwn = read?.origin === origin && isSignedBy(read, origin, publicKey);
  return isOwn ? { size: read.size, root: read.root, note } : undefined;
}

/** Reads a stored note and verifies it with the key of its log. @throws {AttestError} LEDGER_CORRUPT */
export function checkpointOf(
  { size, note }: StoredCheckpoint,
  origin: string,
  publicKey: KeyObject,
): SignedCheckpoint {
  const read = readCheckpoint(note);
  if (
    read === undefined ||
    read.size !== size ||
    read.origin !== origin ||
    !isSignedBy(read, origin, publicKey)
  )
    throw corrupt(`its checkpoint over ${size} entries is not signed by its own key`);
  return { size, root: read.root, note };
}

interface RowToProve {
  readonly row: LedgerRow;
  readonly checkpoint: SignedCheckpoint;
  readonly logId: Uint8Array;
}

async function provedBundle(
  rows: RowReader,
  { row, checkpoint, logId }: RowToProve,
): Promise<SigstoreBundle> {
  const index = row.number;
  const body = leafBody(row);
  const hashes = await withNodes(rows, (read) => inclusionProof(index, checkpoint.size, read));
  const root = rootFromProof(hashLeaf(body), index, checkpoint.size, hashes);
  if (root === undefined || Buffer.compare(root, checkpoint.root) !== 0)
    throw corrupt(`entry ${index} is not what the log signed`);
  return assembleRecord({
    envelope: envelopeOf(row),
    publicKeyDer: row.publicKey,
    body,
    index,
    logId,
    checkpoint,
    hashes,
  });
}

const NOTHING = Buffer.alloc(32);

/**
 * Runs `work` twice. The nodes that a proof reads do not depend on their hashes. The first run therefore collects their positions, and the
 * second run uses the nodes, which were read all at once.
 */
async function withNodes<T>(rows: RowReader, work: (read: NodeReader) => T): Promise<T> {
  const wanted = new Set<number>();
  work((id) => {
    wanted.add(positionOf(id));
    return NOTHING;
  });
  const nodes = await rows.nodes([...wanted]);
  return work((id) => {
    const hash = nodes.get(positionOf(id));
    if (hash === undefined) throw corrupt(`node ${id.level}/${id.index} of the tree is missing`);
    return hash;
  });
}
