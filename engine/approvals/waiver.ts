// SPDX-License-Identifier: Apache-2.0
// A waiver is a signed, temporary exception from one rule for one object. This file decides which findings a waiver covers, and skips them.
import { hash } from 'node:crypto';
import { DAY_MS } from '../../base/units.ts';
import { type Finding, objectId, SEVERITIES, type Severity } from '../evaluate/decide/finding.ts';
import { isProcessRule } from '../process/rules.ts';

/** A waiver that one person requested and another approved, as plain values. */
export interface Waiver {
  /** The id of the waiver's statement. */
  readonly id: string;
  readonly environment: string;
  readonly rule: string;
  /** `<group>/<Kind>/<namespace>/<name>`. The name `*` stands for every object of that kind in that namespace. */
  readonly object: string;
  readonly ticket: string;
  readonly reason: string;
  /** RFC 3339 in UTC. The waiver is valid from `notBefore` until just before `expires`. */
  readonly notBefore: string;
  readonly expires: string;
  readonly requester: string;
  readonly approver: string;
}

/** The longest allowed waiver in days, by severity of the finding. */
export type LongestDays = Readonly<Partial<Record<Severity, number>>>;

export interface WaiverContext {
  readonly environment: string;
  readonly time: Date;
  readonly longestDays: LongestDays;
}

const DEFAULT_LONGEST_DAYS = { critical: 7, high: 30, medium: 90, low: 180 } as const;

/** Rules about required signatures, required records and environments. A waiver for one of them would be an exception from every rule. */
const UNWAIVABLE = /^(?:approval|lock|statement|environment|break-glass|delivery)\./;

/** The findings about the process have their own exception: a role with `lifts`. */
export const isWaivable = (rule: string): boolean => !UNWAIVABLE.test(rule) && !isProcessRule(rule);

/** The subject of a waiver: SHA-256 of its rule, object and environment as one line. */
export const scopeDigest = ({
  rule,
  object,
  environment,
}: Pick<Waiver, 'rule' | 'object' | 'environment'>): string =>
  hash('sha256', `${rule}  ${object}  ${environment}\n`, 'hex');

/** The longest allowed waiver for findings of this severity, in days. With 0 they can never be waived. */
export const mostDays = (severity: Severity, longestDays: LongestDays = {}): number =>
  longestDays[severity] ?? DEFAULT_LONGEST_DAYS[severity];

/** Why a waiver is too long for findings of this severity; undefined if it is not. */
export function lengthFault(
  { notBefore, expires }: Pick<Waiver, 'notBefore' | 'expires'>,
  severity: Severity,
  longestDays: LongestDays,
): string | undefined {
  const most = mostDays(severity, longestDays);
  const lengthMs = Date.parse(expires) - Date.parse(notBefore);
  if (lengthMs > 0 && lengthMs <= most * DAY_MS) return undefined;
  return most === 0
    ? `${severity} findings can never be waived`
    : `${severity} findings can be waived for at most ${most} days`;
}

/** The severities that a waiver is too long for. */
export const tooLongFor = (
  waiver: Pick<Waiver, 'notBefore' | 'expires'>,
  longestDays: LongestDays,
): readonly Severity[] =>
  SEVERITIES.filter((severity) => lengthFault(waiver, severity, longestDays) !== undefined);

/** The waivers that match a failing finding but are too long for its severity, each with the reason. */
export function tooLongWaivers(
  findings: readonly Finding[],
  waivers: readonly Waiver[],
  context: WaiverContext,
): readonly { readonly waiver: Waiver; readonly reason: string }[] {
  const failing = findings.filter(({ result }) => result === 'fail');
  return waivers.flatMap((waiver) => {
    const reasons = failing
      .filter((finding) => isInForce(waiver, finding, context))
      .map(({ severity }) => lengthFault(waiver, severity, context.longestDays));
    const reason = reasons.find((one) => one !== undefined);
    return reason === undefined ? [] : [{ waiver, reason }];
  });
}

/**
 * Skips each finding that a single waiver covers completely. Two waivers that each cover a part do not add up
 * (Kyverno CVE-2026-84200). Only a fail can be waived, never an error. If several waivers cover a finding, one that names the object
 * is preferred over `*`, then the one that ends last.
 */
export function applyWaivers(
  findings: readonly Finding[],
  waivers: readonly Waiver[],
  context: WaiverContext,
): readonly Finding[] {
  if (waivers.length === 0) return findings;
  return findings.map((finding) => {
    if (finding.result !== 'fail' || !isWaivable(finding.rule)) return finding;
    const [waiver] = waivers.filter((one) => waiverCovers(one, finding, context)).sort(byPrecedence);
    return waiver === undefined ? finding : { ...finding, result: 'skip', waiver: waiver.id };
  });
}

/** Whether this waiver covers this finding in this environment at this time. */
export function waiverCovers(waiver: Waiver, finding: Finding, context: WaiverContext): boolean {
  return (
    isInForce(waiver, finding, context) &&
    lengthFault(waiver, finding.severity, context.longestDays) === undefined
  );
}

/** Like `waiverCovers`, but without the limit on the length of the waiver. */
function isInForce(waiver: Waiver, finding: Finding, context: WaiverContext): boolean {
  const at = context.time.getTime();
  return (
    waiver.rule === finding.rule &&
    waiver.environment === context.environment &&
    isAbout(waiver.object, objectId(finding.object)) &&
    at >= Date.parse(waiver.notBefore) &&
    at < Date.parse(waiver.expires)
  );
}

/**
 * Compares exactly, except that the whole name may be `*`; patterns inside a name are not supported. A Pod that was created from a
 * Deployment is a separate object and needs its own waiver. Nothing in the Pod proves its origin, because anybody can create a ReplicaSet
 * with a matching name.
 */
function isAbout(scope: string, object: string): boolean {
  if (!scope.endsWith('/*')) return scope === object;
  const prefix = scope.slice(0, -1);
  const name = object.slice(prefix.length);
  return object.startsWith(prefix) && name !== '' && !name.includes('/');
}

const byPrecedence = (a: Waiver, b: Waiver): number =>
  Number(a.object.endsWith('/*')) - Number(b.object.endsWith('/*')) ||
  Date.parse(b.expires) - Date.parse(a.expires) ||
  (a.id < b.id ? -1 : 1);
