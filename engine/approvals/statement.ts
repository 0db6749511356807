// SPDX-License-Identifier: Apache-2.0
// The formats of the in-toto Statements that people sign. This file writes them, and checks them against their published JSON Schemas.

import { hash } from 'node:crypto';
import { at, isRecord } from '../../base/json/fields.ts';
import { parseJson, parseJsonBytes } from '../../base/json/parse.ts';
import approvalSchema from '../../docs/schemas/approval-v1.json' with { type: 'json' };
import breakGlassSchema from '../../docs/schemas/break-glass-v1.json' with { type: 'json' };
import reinstatementSchema from '../../docs/schemas/reinstatement-v1.json' with { type: 'json' };
import rejectionSchema from '../../docs/schemas/rejection-v1.json' with { type: 'json' };
import releaseLockSchema from '../../docs/schemas/release-lock-v1.json' with { type: 'json' };
import revocationSchema from '../../docs/schemas/revocation-v1.json' with { type: 'json' };
import rollbackSchema from '../../docs/schemas/rollback-v1.json' with { type: 'json' };
import setRevocationSchema from '../../docs/schemas/set-revocation-v1.json' with { type: 'json' };
import waiverSchema from '../../docs/schemas/waiver-v1.json' with { type: 'json' };
import { compileOwnSchema, type SchemaFault } from '../config/schema.ts';
import { EngineError } from '../error.ts';
import type { JsonValue } from '../manifest/index.ts';
import { canonicalText } from '../record/canonical.ts';
import type { ImportOrigin } from './imported.ts';
import type { LockEntry } from './lock.ts';
import type { ApprovedOutline } from './outline.ts';

/** Each kind has its own predicate type and published schema (docs/schemas). */
export type StatementKind = keyof Predicates;

type Digest = { readonly sha256: string };

/** The predicate of each kind. Times are RFC 3339 in UTC. */
export interface Predicates {
  readonly approval: {
    readonly environment: string;
    readonly role: string;
    readonly projectDigest: Digest;
    /** With these two, the approval of a set binds its environment's settings and policies instead of `projectDigest`. */
    readonly settingsDigest?: Digest;
    readonly policiesDigest?: Digest;
    readonly time: string;
    readonly expires: string;
    readonly comment?: string;
    /** The origin of an approval that was given in a forge instead of being signed by the person. */
    readonly imported?: ImportOrigin;
    /** Only for a set of version 2. */
    readonly outline?: ApprovedOutline;
  };
  readonly rejection: {
    readonly environment: string;
    readonly role: string;
    readonly reason: string;
    readonly time: string;
    /** Only for a set of version 2. */
    readonly outline?: ApprovedOutline;
  };
  readonly waiver: {
    readonly environment: string;
    readonly rule: string;
    readonly object: string;
    readonly reason: string;
    readonly ticket: string;
    readonly notBefore: string;
    readonly expires: string;
  };
  readonly revocation: {
    readonly environment: string;
    readonly statementType: string;
    readonly reason: string;
    readonly time: string;
  };
  readonly 'break-glass': {
    readonly environment: string;
    readonly incident: string;
    /** The only users that it holds for. Absent: everybody. */
    readonly users?: readonly string[];
    readonly reason?: string;
    readonly time: string;
    readonly until: string;
  };
  readonly 'release-lock': {
    readonly environment: string;
    readonly release: string;
    readonly time: string;
    readonly previous?: Digest;
    readonly entries: readonly LockEntry[];
  };
  readonly 'set-revocation': {
    readonly environment: string;
    readonly record?: Digest;
    readonly reason: string;
    readonly time: string;
  };
  readonly rollback: {
    readonly environment: string;
    readonly reason?: string;
    readonly time: string;
    readonly until: string;
  };
  readonly reinstatement: {
    readonly environment: string;
    /** The uid of the cluster's namespace kube-system. */
    readonly clusterUid: string;
    readonly reason?: string;
    readonly time: string;
    readonly until: string;
  };
}

/** An in-toto Statement that a person signs. */
export interface Statement<K extends StatementKind> {
  readonly subject: readonly { readonly name: string; readonly digest: Digest }[];
  readonly predicateType: string;
  readonly predicate: Predicates[K];
}

const SCHEMAS = {
  approval: approvalSchema,
  waiver: waiverSchema,
  revocation: revocationSchema,
  'break-glass': breakGlassSchema,
  'release-lock': releaseLockSchema,
  'set-revocation': setRevocationSchema,
  rollback: rollbackSchema,
  reinstatement: reinstatementSchema,
  rejection: rejectionSchema,
} as const satisfies Record<StatementKind, object>;
const MAX_BYTES = 256 * 1024;
const MAX_FAULTS = 5;

const compiled = new Map<StatementKind, (value: unknown) => readonly SchemaFault[]>();

/** The predicate type of a kind. It ends with the version of the schema. */
export const predicateTypeOfKind = (kind: StatementKind): string =>
  `https://countersign.dev/attestation/${kind}/v1`;

/** The kind of a predicate type. Undefined for unknown types and for later versions of the known ones. */
export const statementKindOf = (type: string): StatementKind | undefined =>
  STATEMENT_KINDS.find((kind) => predicateTypeOfKind(kind) === type);

export const STATEMENT_KINDS: readonly StatementKind[] = [
  'approval',
  'waiver',
  'revocation',
  'break-glass',
  'release-lock',
  'set-revocation',
  'rollback',
  'reinstatement',
  'rejection',
];

/** The id of a statement: SHA-256 of its bytes in lower-case hex. It does not depend on who signed the statement. */
export const statementId = (bytes: Uint8Array): string => hash('sha256', bytes, 'hex');

/**
 * Writes a statement as deterministic JSON (RFC 8785) and checks it against its schema.
 * @throws {EngineError} RECORD_SHAPE | RECORD_TOO_LARGE (256 KiB)
 */
export function statementBytes<K extends StatementKind>(
  kind: K,
  subject: Statement<K>['subject'],
  predicate: Predicates[K],
): Uint8Array {
  const value: JsonValue = parseJson(
    JSON.stringify({
      _type: 'https://in-toto.io/Statement/v1',
      subject,
      predicateType: predicateTypeOfKind(kind),
      predicate,
    }),
  );
  const bytes = Buffer.from(canonicalText(value));
  readStatementOf(kind, bytes);
  return bytes;
}

/**
 * Reads the bytes of a statement of this kind. The caller must have verified the signature and refused duplicate keys before.
 * @throws {EngineError} RECORD_SHAPE | RECORD_TOO_LARGE
 */
export function readStatementOf<K extends StatementKind>(kind: K, bytes: Uint8Array): Statement<K> {
  if (bytes.length > MAX_BYTES)
    throw new EngineError(
      'RECORD_TOO_LARGE',
      `the ${kind} has ${bytes.length} bytes, more than ${MAX_BYTES}`,
    );
  const value: unknown = parseJsonBytes(bytes);
  const check = compiled.get(kind) ?? compileOwnSchema(SCHEMAS[kind]);
  compiled.set(kind, check);
  const faults = check(value);
  if (faults.length > 0 || !isStatement<K>(value))
    throw new EngineError('RECORD_SHAPE', `this ${kind} does not match docs/schemas/${kind}-v1.json`, {
      problems: faults.slice(0, MAX_FAULTS).map(({ pointer, message }) => ({
        message: `${JSON.stringify(pointer || '/')} ${message}`,
      })),
    });
  refuseInvalidDates(kind, value.predicate);
  return value;
}

// The schema has already checked the shape. This function only tells the compiler.
const isStatement = <K extends StatementKind>(value: unknown): value is Statement<K> => isRecord(value);

/** Refuses impossible dates. The schema checks only the form, and `Date.parse` would read February 30 as a day in March. */
function refuseInvalidDates(kind: StatementKind, predicate: object): void {
  for (const name of ['time', 'expires', 'notBefore', 'until']) {
    const time = at(predicate, name);
    if (typeof time !== 'string') continue;
    const parsed = Date.parse(time);
    if (Number.isFinite(parsed) && new Date(parsed).toISOString().slice(0, 19) === time.slice(0, 19))
      continue;
    throw new EngineError(
      'RECORD_SHAPE',
      `the ${kind} has ${JSON.stringify(time)}, which is not a valid date`,
    );
  }
}
