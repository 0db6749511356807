// SPDX-License-Identifier: Apache-2.0
// For `rollback`, `reinstate` and `revoke`: reads the set of objects that an argument names, as a change bundle, a record or a digest.
import { statSync } from 'node:fs';
import { oneLine } from '../../../base/escape/log.ts';
import { readChangeContent } from '../../../engine/delivery/bundle/files.ts';
import { claimedRecord, isRefusal, provedDecision } from '../../../engine/delivery/bundle/record.ts';
import { describeSetSize } from '../../../engine/record/listing.ts';
import { isChangeArchive, readChange } from '../../../project/changes/read.ts';
import { readSource } from '../../../project/files/read.ts';
import { trustOf } from '../../../project/people/standing.ts';
import { UsageError } from '../../exit.ts';
import type { SigningContext } from '../context.ts';

/** The set that a statement is about. Digests are SHA-256 in hex. */
export interface NamedSet {
  readonly digest: string;
  readonly record?: string; // the digest of its record
  /** A summary of the set from a verified record, for the person who signs. */
  readonly summary?: string;
  /** Why the record does not allow the set. A digest alone has no fault. */
  readonly fault?: string;
}

const DIGEST = 'sha256:';

const isBundle = (path: string): boolean =>
  isChangeArchive(path) || statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/** Whether an argument names a set, and not a statement of a person. @throws {EngineError} INPUT_UNREADABLE */
export const namesSet = (text: string): boolean =>
  text.startsWith(DIGEST) || isBundle(text) || claimedRecord(readSource(text).bytes) !== undefined;

/**
 * Takes a digest as it is, and verifies the record of a change bundle or record file. A record that allows nothing sets `fault`. An
 * unverifiable record sets `fault` too if its change bundle gives the digest, and is otherwise an error.
 * @throws {UsageError} @throws {EngineError} CHANGE_SHAPE | INPUT_UNREADABLE
 */
export function setNamed(text: string, { found, environment, io }: SigningContext): NamedSet {
  const name = JSON.stringify(text);
  if (text.startsWith(DIGEST)) {
    if (/^sha256:[0-9a-f]{64}$/.test(text)) return { digest: text.slice(DIGEST.length) };
    throw new UsageError(
      `${name} must have 64 lower-case hex digits`,
      'give the whole digest of the set, or its change bundle',
    );
  }
  const content = isBundle(text) ? readChangeContent(readChange(text)) : undefined;
  const bytes = content?.record ?? readSource(text).bytes;
  const claimed = claimedRecord(bytes);
  if (claimed === undefined)
    throw new UsageError(
      `${name} must be a change bundle or a record`,
      'countersign check --record FILE --bundle DIR writes both',
    );
  if (claimed.environment !== environment.name)
    throw new UsageError(
      `${name} is for environment ${JSON.stringify(claimed.environment ?? 'none')}`,
      `name a change that was checked with --env ${environment.name}`,
    );
  // The record is verified as of its own time, because the webhook also accepts a record whose key has expired since.
  const at = new Date(claimed.time ?? io.now());
  const decided = provedDecision(bytes, { trust: trustOf(found.project), environment: environment.name, at });
  if (isRefusal(decided)) {
    if (content === undefined) throw invalidSetError(text, decided.message);
    return { digest: content.digest, record: claimed.digest, fault: decided.message };
  }
  const { set, time, verdict, phase, scope, approvalRule } = decided;
  const approvers = approvalRule?.got.map(({ person }) => person).join(', ') || 'nobody';
  const summary = `${scope.application === undefined ? '' : `${scope.application}, `}${describeSetSize(set)}, checked at ${time}, approved by ${approvers}`;
  const isAllowed = verdict === 'allow' && phase === 'check';
  return {
    digest: set.digest.sha256,
    record: claimed.digest,
    summary,
    ...(!isAllowed && { fault: 'its record is not the allow of a check' }),
  };
}

/**
 * Like `setNamed`, for a set that is to be applied again: its record must verify and allow it.
 * @throws as `setNamed` does
 */
export function approvedSetNamed(text: string, context: SigningContext): NamedSet {
  const set = setNamed(text, context);
  if (set.fault !== undefined) throw invalidSetError(text, set.fault);
  return set;
}

const invalidSetError = (text: string, why: string): UsageError =>
  new UsageError(
    `${JSON.stringify(text)} does not hold: ${why}`,
    'name the change bundle that was approved, or its set as sha256:…',
  );

export const namedSetLine = ({ digest, summary }: NamedSet): string =>
  `    sha256:${digest}${summary === undefined ? '' : `  ${oneLine(summary)}`}\n`;

/** The subject of a statement about a set. */
export const setSubject = ({ digest }: NamedSet) => ({ name: 'set.txt', digest: { sha256: digest } });
