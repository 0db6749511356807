// SPDX-License-Identifier: Apache-2.0
// Verifies a decision record offline, for `countersign verify`: its signature, its ledger entry, and then its verdict, objects,
// environment, scope, time, policies and Project. Each step is one line of the report.
import { type Trust, type VerifiedRecord, verifyRecord } from '../../attest/index.ts';
import { SKEW_MS } from '../../base/clock.ts';
import { plural, quotedList } from '../../base/text.ts';
import { fitsAny } from '../config/names.ts';
import type { Project } from '../config/project.ts';
import { EngineError } from '../index.ts';
import { hasSameApprovers, hasSameSettings } from './binding.ts';
import { describeSetSize, type FindList, type ListedObjects, objectsOf } from './listing.ts';
import { DECISION_TYPES, type DecisionPredicate, decisionOf } from './predicate.ts';
import { relationsOf } from './relations.ts';

/** One check of a record and its result. */
export interface Check {
  readonly name: string;
  readonly holds: boolean;
  readonly detail: string;
}

/** The values that the caller expects in the record. An absent value is printed but not compared. */
export interface RecordExpectations {
  /** The time at which the set is or was first applied. The record must not be newer, and its `startBy` must not have passed. */
  readonly at: Date;
  readonly environment?: string;
  /** The expected cluster. Absent: the check fails if the record is limited to clusters. `any`: the cluster is not compared. */
  readonly cluster?: string | { readonly is: 'any' };
  readonly namespace?: string;
  /** The Project that the record must have been decided under. Edits that the record does not bind may differ. */
  readonly project?: Project;
  /** SHA-256 (hex) of policies that must be among the evaluated ones. Empty: any policy will do. */
  readonly policyDigests: readonly string[];
  /** Finds the listing of a large record. Without it, such a record does not hold. */
  readonly lists?: FindList;
}

/** All checks of a record, and its verified content. The record holds only if every check does. */
export interface Proof {
  readonly checks: readonly Check[];
  /** Absent if signature, ledger entry or format is invalid. If present, the record is genuine, but other checks may still have failed. */
  readonly proved?: { readonly verified: VerifiedRecord; readonly decided: DecisionPredicate };
}

/** Verifies one decision record completely. This works offline. */
export function proveRecord(bytes: Uint8Array, trust: Trust, expected: RecordExpectations): Proof {
  const { environment, at } = expected;
  const result = verifyRecord(bytes, trust, {
    use: 'record',
    predicateType: DECISION_TYPES,
    at,
    ...(environment === undefined ? {} : { environment }),
  });
  if (!result.ok) {
    const detail = `${result.reason} [${result.code}]`;
    return { checks: [{ name: 'signature and ledger', holds: false, detail }] };
  }
  const { value: verified } = result;
  const signed = [
    { name: 'signature', holds: true, detail: `signed by key ${JSON.stringify(verified.keyName)}` },
    { name: 'ledger', holds: true, detail: `entry ${verified.logIndex} of a trusted log` },
  ];
  // A trusted key may have signed something else. That is a failed check and not an error.
  const decided = decisionOf(verified.statement);
  if (decided instanceof EngineError) {
    const detail = `${decided.message} [${decided.code}]`;
    return { checks: [...signed, { name: 'statement', holds: false, detail }] };
  }
  return {
    checks: [...signed, ...decidedChecks(decided, verified, expected)],
    proved: { verified, decided },
  };
}

/** The checks that compare a record with the trust in its key and with the values that the caller expects. */
function decidedChecks(
  decided: DecisionPredicate,
  verified: VerifiedRecord,
  expected: RecordExpectations,
): readonly Check[] {
  const listed = listedIn(decided, expected);
  return [
    decisionCheck(decided),
    setCheck(decided, verified, listed),
    environmentCheck(decided, verified, expected),
    scopeCheck(decided, expected, listed),
    timeCheck(decided, expected),
    policyCheck(decided, expected),
    projectCheck(decided, expected),
    ...relationsOf(decided).map(([name, detail]) => ({ name, holds: true, detail })),
  ];
}

/** The objects of a record, or the reason why they are not known. That is a failed check, because the reader cannot see what was signed. */
function listedIn({ set }: DecisionPredicate, { lists }: RecordExpectations): ListedObjects | EngineError {
  try {
    return objectsOf(set, lists ?? (() => undefined));
  } catch (error) {
    if (error instanceof EngineError) return error;
    throw error;
  }
}

/**
 * Only the exact word `allow` is an allow. The allow of an audit fails this check: it describes running objects, requires no approvals and
 * never expires.
 */
function decisionCheck(decided: DecisionPredicate): Check {
  const { verdict, basis, findings, omittedFindings = [], phase } = decided;
  const counted = omittedFindings.reduce((sum, { count }) => sum + count, findings.length);
  const why = verdict === 'allow' && basis !== 'policy' ? `, by ${basis}` : '';
  const what = counted === 0 ? 'no findings' : plural(counted, 'finding');
  return {
    name: 'decision',
    holds: verdict === 'allow' && phase !== 'audit',
    detail: `the verdict is ${verdict}${why}, with ${what}${phase === 'audit' ? ', in an audit, which allows no deployment' : ''}`,
  };
}

function setCheck(
  { set }: DecisionPredicate,
  { subjects }: VerifiedRecord,
  listed: ListedObjects | EngineError,
): Check {
  const isSubject = subjects.length === 1 && subjects[0]?.digest['sha256'] === set.digest.sha256;
  const detail = `${describeSetSize(set)}, sha256:${set.digest.sha256}`;
  if (!isSubject)
    return {
      name: 'set',
      holds: false,
      detail: `${detail}, which does not match the subject of the statement`,
    };
  if (!(listed instanceof EngineError)) return { name: 'set', holds: true, detail };
  return { name: 'set', holds: false, detail: `${listed.message} (${listed.hint}) [${listed.code}]` };
}

/** A key must be trusted for the environment of the record, even if the caller expects no certain environment. */
function environmentCheck(
  { scope: { environment } }: DecisionPredicate,
  { keyName, keyEnvironments }: VerifiedRecord,
  expected: RecordExpectations,
): Check {
  const what = environment === undefined ? 'no environment' : JSON.stringify(environment);
  const isKeys =
    keyEnvironments.includes('*') || (environment !== undefined && keyEnvironments.includes(environment));
  const faults = [
    ...(isKeys ? [] : [`for which key ${JSON.stringify(keyName)} is not trusted`]),
    ...(expected.environment === undefined || expected.environment === environment
      ? []
      : [`not for ${JSON.stringify(expected.environment)}`]),
  ];
  return {
    name: 'environment',
    holds: faults.length === 0,
    detail: [`the record is for ${what}`, ...faults].join(', '),
  };
}

/** Checks the limits of a record. An object outside of the allowed namespaces is listed in the record but not allowed. */
function scopeCheck(
  { scope }: DecisionPredicate,
  expected: RecordExpectations,
  listed: ListedObjects | EngineError,
): Check {
  const { namespaces, clusters, operations } = scope;
  const limits = [
    operations.join(', '),
    ...(namespaces === undefined ? [] : [`namespaces ${quotedList(namespaces)}`]),
    ...(clusters === undefined ? [] : [`clusters ${quotedList(clusters)}`]),
  ];
  const objects = listed instanceof EngineError ? [] : listed.objects;
  const outsider = objects.find(({ id }) => namespaces !== undefined && !isWithin(namespaces, id));
  const faults = [
    ...(expected.namespace === undefined ||
    namespaces === undefined ||
    fitsAny(namespaces, expected.namespace)
      ? []
      : [`not for namespace ${JSON.stringify(expected.namespace)}`]),
    ...clusterFaults(clusters, expected.cluster),
    ...(outsider === undefined ? [] : [`and ${JSON.stringify(outsider.id)} is in none of these namespaces`]),
    ...(listed instanceof EngineError && namespaces !== undefined
      ? ['and the namespaces of the objects are not known']
      : []),
  ];
  return {
    name: 'scope',
    holds: faults.length === 0,
    detail: [`limited to ${limits.join('; ')}`, ...faults].join(', '),
  };
}

/** If a record is limited to clusters, the caller must name the expected one. Otherwise the limit would have no effect. */
function clusterFaults(
  clusters: readonly string[] | undefined,
  cluster: RecordExpectations['cluster'],
): string[] {
  if (clusters === undefined || typeof cluster === 'object') return [];
  if (cluster === undefined) return ['and the cluster to compare with is missing (--cluster)'];
  return clusters.includes(cluster) ? [] : [`not for cluster ${JSON.stringify(cluster)}`];
}

/** Whether an object is in one of the namespaces. Objects without a namespace always are. */
function isWithin(namespaces: readonly string[], id: string): boolean {
  const [, , namespace = ''] = id.split('/');
  return namespace === '' || fitsAny(namespaces, namespace);
}

/** Checks the time. `startBy` limits when the set may be applied for the first time, and `at` is the time when that happens or happened. */
function timeCheck({ time, startBy }: DecisionPredicate, { at }: RecordExpectations): Check {
  const isFuture = Date.parse(time) > at.getTime() + SKEW_MS;
  const isLate = startBy !== undefined && at.getTime() > Date.parse(startBy);
  const faults = [
    ...(isFuture ? [`which is after ${at.toISOString()}`] : []),
    ...(isLate ? [`too late at ${at.toISOString()} (if it was first applied earlier, pass --at TIME)`] : []),
  ];
  const until = startBy === undefined ? [] : [`must first be applied by ${startBy}`];
  return {
    name: 'time',
    holds: faults.length === 0,
    detail: [`decided at ${time}`, ...until, ...faults].join(', '),
  };
}

function policyCheck({ policies }: DecisionPredicate, { policyDigests }: RecordExpectations): Check {
  const missing = policyDigests.filter(
    (digest) => !policies.some((policy) => policy.digest.sha256 === digest),
  );
  const named = policies.map(({ name, digest }) => `${JSON.stringify(name)} sha256:${digest.sha256}`);
  const parts = [
    named.length === 0 ? 'no policy was evaluated' : `evaluated ${named.join(', ')}`,
    ...missing.map((digest) => `not sha256:${digest}`),
  ];
  return { name: 'policies', holds: policies.length > 0 && missing.length === 0, detail: parts.join(', ') };
}

function projectCheck(decided: DecisionPredicate, { project }: RecordExpectations): Check {
  const { projectDigest } = decided;
  const what = projectDigest === undefined ? 'no Project' : `the Project sha256:${projectDigest.sha256}`;
  if (project === undefined || project.digest === projectDigest?.sha256)
    return { name: 'project', holds: true, detail: `decided under ${what}` };
  const holds = hasSameSettings(decided, project) && hasSameApprovers(decided, project);
  const relation = holds ? 'which has the same settings for this environment as' : 'not';
  return { name: 'project', holds, detail: `decided under ${what}, ${relation} sha256:${project.digest}` };
}
