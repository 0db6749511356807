// SPDX-License-Identifier: Apache-2.0
// Verifies a record: a statement, such as a decision, that Countersign signed and added to its ledger. Only the trust file is needed.
import { quoteShort } from '../../base/escape/quote.ts';

import { parseFile } from '../../base/json/strict.ts';
import { PAYLOAD_TYPE } from '../sign/index.ts';
import { isSshKeyLine } from '../ssh/index.ts';
import type { KeyUse, Trust } from '../trust/index.ts';
import { checkEntryBody, trustedLogOf } from './entry.ts';
import { type RefusalCode, refuse, VerificationRefusal } from './refusal.ts';
import { type BundleShape, readRecordBundle } from './shape.ts';
import { checkKeyTime, isCoveredByKeptCheckpoint, trustedKeyFor } from './signer.ts';
import { recordEntityOf } from './sigstore.ts';
import { readStatement, type StatementShape } from './statement.ts';

/** The largest record that is read, in bytes. */
export const MAX_RECORD_BYTES = 1024 * 1024;

/** The facts that a valid record proves. */
export interface VerifiedRecord extends StatementShape {
  readonly keyName: string;
  /**
   * The environments for which the verifier trusts the key; `*` stands for all. The caller must still check that the statement's
   * environment is one of them.
   */
  readonly keyEnvironments: readonly string[];
  /** The signed bytes. */
  readonly statement: Uint8Array;
  /** The record's index in the first log that it names. */
  readonly logIndex: number;
  readonly logOrigin: string;
}

/** The result of verifying a record. A refusal is a verdict, not an error. */
export type RecordVerdict =
  | { readonly ok: true; readonly value: VerifiedRecord }
  | { readonly ok: false; readonly code: RefusalCode; readonly reason: string };

/** The requirements for a record. */
export interface VerifyRecordOptions {
  /** The kind of statement that the key must be trusted to sign, such as `record` or `approval`. */
  readonly use: KeyUse;
  /** The predicate type that the statement must have, or several that are accepted. */
  readonly predicateType: string | readonly string[];
  /**
   * The environment that the key must be trusted for. Absent: the caller must compare the statement's own environment with
   * `keyEnvironments`.
   */
  readonly environment?: string;
  /** The time at which key and log must be valid. Absent: a key with dates and a log with an end are refused. */
  readonly at?: Date;
}

/**
 * Verifies a record offline. The checks cover the shape, the signature by a key that is trusted for this use, the entry in a trusted log,
 * and the Statement. No content of `record` makes this function throw.
 *
 * Shape: `record` is untrusted: the bytes or the text of a Sigstore bundle v0.3, at most 1 MiB. A parsed value is accepted too, but its
 * parser has already dropped duplicate keys unnoticed.
 */
export function verifyRecord(record: unknown, trust: Trust, options: VerifyRecordOptions): RecordVerdict {
  try {
    const bundle = readRecord(record);
    if (bundle.payloadType !== PAYLOAD_TYPE)
      refuse('PAYLOAD_TYPE', `the payload type is ${quoteShort(bundle.payloadType)}`);
    const log = verifyProof(bundle, trust, options);
    const statement =
      readStatement(bundle.payload) ?? refuse('STATEMENT', 'the payload is not an in-toto Statement v1');
    if (![options.predicateType].flat().includes(statement.predicateType))
      refuse('PREDICATE_TYPE', `the statement has the type ${quoteShort(statement.predicateType)}`);
    return { ok: true, value: { ...statement, ...log, statement: bundle.payload } };
  } catch (error) {
    if (error instanceof VerificationRefusal) return { ok: false, code: error.code, reason: error.message };
    throw error;
  }
}

function readRecord(record: unknown): BundleShape {
  const bytes = bytesOf(record) ?? refuse('SHAPE', 'this is not JSON');
  if (bytes.length > MAX_RECORD_BYTES)
    refuse('SHAPE', `the record has ${bytes.length} bytes, but at most ${MAX_RECORD_BYTES} are accepted`);
  const json =
    parseFile(bytes) ?? refuse('SHAPE', 'this is not valid JSON, or one of its objects has a key twice');
  return (
    readRecordBundle(json.value) ??
    refuse('SHAPE', 'this is not a Sigstore bundle v0.3 with one key signature and its log entries')
  );
}

function bytesOf(record: unknown): Uint8Array | undefined {
  if (record instanceof Uint8Array) return record;
  if (typeof record === 'string') return Buffer.from(record, 'utf8');
  try {
    const text: unknown = JSON.stringify(record);
    return typeof text === 'string' ? Buffer.from(text, 'utf8') : undefined;
  } catch {
    return undefined; // circular, a bigint, or a toJSON that throws
  }
}

/**
 * Checks that a trusted key signed, and that each log entry covers this signature and is in a trusted log. `bundle.hint` is the key id that
 * the record claims, and `entity` is the record as Sigstore's library reads it.
 */
function verifyProof(
  bundle: BundleShape,
  trust: Trust,
  options: VerifyRecordOptions,
): Pick<VerifiedRecord, 'keyName' | 'keyEnvironments' | 'logIndex' | 'logOrigin'> {
  const key = trustedKeyFor(bundle.hint, trust, options);
  const entity =
    recordEntityOf(bundle) ?? refuse('SHAPE', 'the Sigstore library cannot read this Sigstore bundle');
  // An SSH key signs only SSHSIGs, and no record has one.
  if (isSshKeyLine(key.publicKey) || !entity.isSignedBy(key.key))
    refuse('SIGNATURE', `the signature is not by key ${JSON.stringify(key.name)}`);
  // An expired or revoked key still counts for records that a checkpoint in the trust file proves to be older.
  checkKeyTime(key, options.at, isCoveredByKeptCheckpoint(key, bundle.entries));
  // Every entry must be valid, not just one of them (gitsign GHSA-8pmp-678w-c8xx).
  for (const entry of bundle.entries) checkEntryBody(entry, bundle, key);
  const logs = bundle.entries.map((entry) => trustedLogOf(entry, trust, options.at));
  const [log] = logs;
  const [entry] = bundle.entries;
  // Sigstore's library now verifies the inclusion proofs. Undefined means that they hold.
  const code = entity.refusal(key, logs);
  if (code !== undefined || log === undefined || entry === undefined)
    return refuse(
      code ?? 'SHAPE',
      'the ledger does not contain this record: its proof does not lead to the signed root',
    );
  return {
    keyName: key.name,
    keyEnvironments: key.environments,
    logIndex: entry.index,
    logOrigin: log.origin,
  };
}
