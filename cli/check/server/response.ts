// SPDX-License-Identifier: Apache-2.0
// For `check --server`: verifies that the server's response belongs to the request. The decision is printed only if the signed record says
// the same.

import { AttestError } from '../../../attest/error.ts';
import type { Trust } from '../../../attest/index.ts';
import { SKEW_MS } from '../../../base/clock.ts';
import { at } from '../../../base/json/fields.ts';
import { parseStrict } from '../../../base/json/strict.ts';
import { type Decision, EngineError } from '../../../engine/index.ts';
import type { SetHeading } from '../../../engine/record/listing.ts';
import { type DecisionPredicate, isDecisionType, readDecision } from '../../../engine/record/predicate.ts';
import { proveRecord } from '../../../engine/record/prove.ts';
import type { ObjectSet } from '../../../engine/record/set.ts';
import { warningsIn } from '../../../project/server/connection.ts';
import { isPageAddress } from '../../../reports/html/report/check_report.ts';
import { isDecision, titlesIn } from '../../server/shape.ts';
import { decidedSet } from './set.ts';

/** The values that the response must match. */
export interface ExpectedResponse {
  readonly host: string;
  readonly environment: string;
  readonly set: ObjectSet;
  /** The application and the revision that the job has stated. */
  readonly stated?: SetHeading;
  /** The decision must have been made between these times. Clocks may differ by five minutes. */
  readonly since: Date;
  readonly until: Date;
  /** The keys and logs that are trusted to sign the record. If undefined, the signature is not verified. */
  readonly trust: Trust | undefined;
  /** SHA-256 (hex) of the id token that was sent. A record that names the token belongs to exactly this request. */
  readonly token?: string;
}

/** A decision and the record that says the same. */
export interface VerifiedCheckResponse {
  readonly decision: Decision;
  readonly record: object;
  /** The set of the record: the job's objects, with the heading and the deletes that the server has added. */
  readonly set: ObjectSet;
  /** The signed statements that the record rests on, if a change bundle was requested. The webhook verifies them. */
  readonly statements: readonly Uint8Array[];
  readonly titles: ReadonlyMap<string, { title: string; remedy?: string }>;
  /** The address of the decision in the web UI, if the server has one. */
  readonly page: string | undefined;
  /** Trouble of the server that the job should know, ready to print. */
  readonly warnings: readonly string[];
}

/**
 * Checks in order that the record is about this set, environment and time, matches the decision, names the id token, and has a trusted
 * signature. Each `…Fault` function returns the reason for a refusal, or undefined.
 * @throws {AttestError} SERVER_ANSWER for anything but a response to exactly this request
 */
export function verifyCheckResponse(bytes: Uint8Array, sent: ExpectedResponse): VerifiedCheckResponse {
  const response: unknown = parseStrict(bytes)?.value;
  const expected = { ...sent, set: decidedSet(response, sent.set, sent.stated ?? {}) };
  if (at(response, 'kind') !== 'CheckAnswer')
    throw refusal(expected, 'it is not a CheckAnswer of countersign');
  const decision: unknown = at(response, 'decision');
  const record: unknown = at(response, 'record');
  if (!isDecision(decision)) throw refusal(expected, 'its decision is malformed');
  if (typeof record !== 'object' || record === null) throw refusal(expected, 'it has no record');
  const statement = statementIn(record);
  if (statement === undefined) throw refusal(expected, 'its record does not hold a decision');
  const predicate = predicateIn(statement, expected);
  const fault =
    subjectFault(statement, predicate, expected) ??
    mismatchFault(decision, predicate) ??
    tokenFault(predicate, expected);
  const refused = fault ?? proofFault(record, predicate, expected);
  if (refused !== undefined) throw refusal(expected, refused);
  const page = pageIn(response, decision.id);
  return {
    decision,
    record,
    set: expected.set,
    page,
    warnings: warningsIn(response),
    titles: titlesIn(at(response, 'titles')),
    statements: statementsIn(response),
  };
}

/** No signature covers the address, so only the page of this very decision is accepted. */
function pageIn(response: unknown, id: string): string | undefined {
  const page: unknown = at(response, 'page');
  return typeof page === 'string' && isPageAddress(page) && page.endsWith(`/${id}`) ? page : undefined;
}

const statementsIn = (response: unknown): readonly Uint8Array[] =>
  [at(response, 'statements')]
    .flat()
    .flatMap((one) => (typeof one === 'string' ? [Buffer.from(one, 'base64')] : []));

/** The signed bytes of a record; undefined if the record does not hold a decision. */
function statementIn(record: object): Uint8Array | undefined {
  const payload: unknown = at(Reflect.get(record, 'dsseEnvelope'), 'payload');
  if (typeof payload !== 'string') return undefined;
  const statement = Buffer.from(payload, 'base64');
  const value: unknown = parseStrict(statement)?.value;
  return isDecisionType(at(value, 'predicateType')) ? statement : undefined;
}

function predicateIn(statement: Uint8Array, expected: ExpectedResponse): DecisionPredicate {
  try {
    return readDecision(statement);
  } catch (cause) {
    if (cause instanceof EngineError) throw refusal(expected, cause.message);
    throw cause;
  }
}

/** Refuses a genuine record of another set, environment or time, which somebody could replay. */
function subjectFault(
  statement: Uint8Array,
  { phase, scope, set: recorded, time }: DecisionPredicate,
  { environment, set, since, until }: ExpectedResponse,
): string | undefined {
  const timeMs = Date.parse(time);
  const subjects: unknown = at(parseStrict(statement)?.value, 'subject');
  const [subject, second]: readonly unknown[] = Array.isArray(subjects) ? subjects : [];
  const digest: unknown = at(subject, 'digest', 'sha256');
  if (recorded.digest.sha256 !== set.digest || digest !== set.digest || second !== undefined)
    return `its record covers other objects than those of sha256:${set.digest}`;
  if (scope.environment !== environment)
    return `its record is for another environment than ${JSON.stringify(environment)}`;
  if (phase !== 'check') return `its record is from ${phase}, not from check`;
  if (timeMs < since.getTime() - SKEW_MS || timeMs > until.getTime() + SKEW_MS)
    return `its record was decided at ${time}, not now`;
  return undefined;
}

/** A token is valid only once, so the record of any other request names another token or none. */
function tokenFault({ evidence = [] }: DecisionPredicate, { token }: ExpectedResponse): string | undefined {
  if (token === undefined) return undefined;
  const isNamed = evidence.some((one) => 'token' in one && one.digest.sha256 === token);
  return isNamed ? undefined : 'its record does not name the id token that was sent';
}

/** The printed decision must be the signed one. Messages of findings are in no record, so only TLS proves them. */
export function mismatchFault(decision: Decision, predicate: DecisionPredicate): string | undefined {
  const basis = decision.basis ?? 'policy';
  const pairs = [
    [decision.id, predicate.id],
    [decision.phase, predicate.phase],
    [decision.verdict, predicate.verdict],
    [decision.enforced, predicate.enforced],
    [basis, predicate.basis],
    [decision.environment, predicate.scope.environment],
    [decision.time, predicate.time],
    [decision.setDigest, predicate.set.digest.sha256],
    [decision.inputDigest, predicate.inputDigest.sha256],
    [decision.contextDigest, predicate.contextDigest.sha256],
    [decision.projectDigest, predicate.projectDigest?.sha256],
    [countsOf(decision.findings), countsOf(predicate.findings, predicate.omittedFindings)],
  ];
  return pairs.some(([said, signed]) => said !== signed)
    ? 'its decision differs from the signed record'
    : undefined;
}

type RuleAndResult = { readonly rule: string; readonly result: string };

/** How many findings of each rule and result there are, as one text. */
function countsOf(
  findings: readonly RuleAndResult[],
  omitted: readonly (RuleAndResult & { readonly count: number })[] = [],
): string {
  const counts = new Map<string, number>();
  for (const { rule, result, count } of [...findings.map((one) => ({ ...one, count: 1 })), ...omitted]) {
    const key = `${result} ${rule}`;
    counts.set(key, (counts.get(key) ?? 0) + count);
  }
  return JSON.stringify([...counts].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/**
 * The checks that only the record of an allow must pass. A denial fails `decision` by definition, and may be due to objects outside the
 * `scope`.
 */
const ALLOW_ONLY_CHECKS: ReadonlySet<string> = new Set(['decision', 'scope']);

/** Verifies signature and ledger proof as `verify record` does, for any cluster and any policies: the server chooses those. */
function proofFault(
  record: object,
  { verdict }: DecisionPredicate,
  { trust, environment, until, set }: ExpectedResponse,
): string | undefined {
  if (trust === undefined) return undefined;
  const bytes = Buffer.from(JSON.stringify(record));
  const { checks } = proveRecord(bytes, trust, {
    at: until,
    environment,
    cluster: { is: 'any' },
    policyDigests: [], // no particular policy is required
    lists: () => set.listing, // the record of a large set holds only the digest of this list of objects
  });
  const fault = checks.find(
    ({ name, holds }) => !holds && (verdict === 'allow' || !ALLOW_ONLY_CHECKS.has(name)),
  );
  return fault === undefined ? undefined : `its record does not hold: ${fault.name}: ${fault.detail}`;
}

const refusal = ({ host }: ExpectedResponse, why: string): AttestError =>
  new AttestError('SERVER_ANSWER', `the answer of ${JSON.stringify(host)} is refused: ${why}`, {
    hint: 'no decision was made: check the server, and every proxy between it and this job',
  });
