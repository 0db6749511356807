// SPDX-License-Identifier: Apache-2.0
// Matches the findings of a check with the file of accepted findings, and renews that file. A team accepts its existing findings when it
// begins to use Countersign. Accepted findings warn, and new ones block.
import { hash } from 'node:crypto';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { bytewise } from '../../../base/text.ts';
import { DAY_MS } from '../../../base/units.ts';
import { isWaivable } from '../../approvals/waiver.ts';
import type { Document, JsonValue } from '../../manifest/index.ts';
import { withoutConnectionPasswords } from '../../record/passwords.ts';
import { HIDDEN } from '../../record/redact.ts';
import { isSecret, reduceSecret } from '../../record/secret.ts';
import { objectOf } from '../../record/set.ts';
import { ABSENT, causeOfFinding, sameKey } from './cause.ts';
import { type Decision, decide } from './decision.ts';
import { type Finding, objectId } from './finding.ts';
import { inheritedOf } from './inherited.ts';
import {
  deliveredFolderOf,
  isMove,
  type Occurrence,
  type Occurrences,
  occurrencesIn,
  type Variants,
} from './variants.ts';

/** The identity of an accepted finding. If one of these fields differs, the finding is a new one. */
export interface AcceptedIdentity {
  readonly rule: string;
  /** `<group>/<Kind>/<namespace>/<name>` */
  readonly object: string;
  /**
   * The variant of the object: the file, overlay or chart with values that deploys it. Entries of earlier versions have none, and hold for
   * every variant.
   */
  readonly source?: string;
  readonly path?: string;
  readonly message: string;
  /** `absent`, or `sha256:` and the digest of the value at the path. Missing if the value is a map or a list. */
  readonly value?: string;
}

/** One entry of the file of accepted findings. */
export interface AcceptedFinding extends AcceptedIdentity {
  /** The day on which the finding was accepted: `YYYY-MM-DD`, in UTC. */
  readonly accepted: string;
}

/** A Decision with the objects that it is about, and the files, overlays and charts (`Variants`) that they came from. */
export interface CheckedScope extends Variants {
  readonly decision: Decision;
  /** Whether a file that an entry names exists, although this check has not read it. */
  readonly isUnchecked: (source: string) => boolean;
}

/** The time of the check, and for how many days a critical finding stays accepted. */
export interface AcceptanceOptions {
  readonly time: Date;
  readonly criticalDays: number;
}

/** A Decision in which accepted findings warn. */
export interface WithAccepted {
  readonly decision: Decision;
  /** Entries that are no longer needed: their rule evaluated their object, and does not report the finding any more. */
  readonly fixed: readonly AcceptedFinding[];
  /** Critical findings that block again, because they were accepted too long ago. */
  readonly ended: readonly Finding[];
  /** Entries without a source that cover several variants. One of these may be a copy that nobody has accepted. */
  readonly wide: readonly AcceptedFinding[];
}

/**
 * Turns accepted fails into warnings with the day on which they were accepted. A finding keeps blocking if one variant of its object has no
 * entry, and is then reported at that variant. A critical finding blocks again after `criticalDays`.
 */
export function withAccepted(
  evaluated: CheckedScope,
  entries: readonly AcceptedFinding[],
  options: AcceptanceOptions,
): WithAccepted {
  const occurrences = occurrencesIn(evaluated);
  const match = matcher(evaluated, occurrences, entries);
  const needed = new Map<AcceptedFinding, Set<string | undefined>>();
  const ended: Finding[] = [];
  const findings = evaluated.decision.findings.map((finding) => {
    const found = match(finding);
    for (const { entry, identity } of found)
      if (entry !== undefined) needed.set(entry, (needed.get(entry) ?? new Set()).add(identity.source));
    const [accepted] = found.flatMap(({ entry }) => entry?.accepted ?? []).sort();
    if (accepted === undefined) return finding;
    const fresh = found.find(({ entry }) => entry === undefined)?.occurrence;
    if (fresh !== undefined) return occurrences.locatedIn(finding, fresh);
    if (finding.severity !== 'critical' || options.time < endOfAcceptance(accepted, options.criticalDays))
      return { ...inheritedOf(finding), accepted };
    if (finding.result === 'fail') ended.push(finding);
    return finding;
  });
  const isEvaluated = evaluatedEntries(evaluated, occurrences);
  const fixed = entries.filter((entry) => !needed.has(entry) && isEvaluated(entry));
  const wide = [...needed].flatMap(([entry, sources]) => (sources.size > 1 ? [entry] : []));
  return { decision: decide({ ...evaluated.decision, findings }), fixed, ended, wide };
}

/** Options for rewriting the entries of an environment. */
export interface RenewalOptions {
  /** The date of new entries. */
  readonly today: string;
  /** Whether new findings are accepted too. Without it, entries are only removed. */
  readonly mayGrow: boolean;
  /** Whether the Decision covers all objects, so that an entry whose object is missing is no longer needed. */
  readonly isWhole: boolean;
}

/** The new entries of an environment, and their differences from the old ones. */
export interface Renewal {
  readonly entries: readonly AcceptedFinding[];
  readonly added: readonly AcceptedFinding[];
  readonly removed: readonly AcceptedFinding[];
  /** New findings that are not accepted, because the entries may not grow. */
  readonly left: readonly AcceptedIdentity[];
}

/**
 * Renews the entries after a check. The new list has three parts:
 * - `kept`: entries that still match a finding. They keep their date, and follow an object that has moved. An entry without a source gets
 *   one only if all objects were checked, because it may cover others too.
 * - `idle` entries, which match no finding, if this check did not evaluate their rule and object. The other idle ones are removed.
 * - `added`: findings without an entry (`fresh`), if the list may grow.
 */
export function renewed(
  evaluated: CheckedScope,
  before: readonly AcceptedFinding[],
  { today, mayGrow, isWhole }: RenewalOptions,
): Renewal {
  const occurrences = occurrencesIn(evaluated);
  const found = evaluated.decision.findings.flatMap(matcher(evaluated, occurrences, before));
  const needed = new Set(found.map(({ entry }) => entry));
  const isEvaluated = evaluatedEntries(evaluated, occurrences, isWhole);
  const idle = before.filter((entry) => !needed.has(entry));
  const kept = found.flatMap(({ entry, identity, isMoved }) => {
    if (entry === undefined) return [];
    return isMoved || (isWhole && entry.source === undefined)
      ? { ...identity, accepted: entry.accepted }
      : entry;
  });
  const fresh = distinct(found.flatMap(({ entry, identity }) => (entry === undefined ? identity : [])));
  const added = mayGrow ? fresh.map((one) => ({ ...one, accepted: today })) : [];
  const entries = distinct([...idle.filter((entry) => !isEvaluated(entry)), ...kept, ...added]).sort(byRule);
  return { entries, added, removed: idle.filter(isEvaluated), left: mayGrow ? [] : fresh };
}

const distinct = <T extends AcceptedIdentity>(all: readonly T[]): T[] => [
  ...new Map(all.map((one) => [acceptedKeyOf(one), one])).values(),
];

/** The first moment at which a finding that was accepted on this day is no longer accepted. */
export const endOfAcceptance = (accepted: string, days: number): Date =>
  new Date(Date.parse(accepted) + days * DAY_MS);

/** The key of an entry. Equal keys stand for the same finding in the same variant. */
export const acceptedKeyOf = (entry: AcceptedIdentity): string =>
  `${findingKeyOf(entry)} ${entry.source ?? ''}`;

/** The identity of a finding in any variant. The message of an earlier version may show a password that is hidden today. */
const findingKeyOf = ({ rule, object, path, message, value }: AcceptedIdentity): string =>
  `${sameKey(rule, object, path, withoutConnectionPasswords(message, HIDDEN))} ${value ?? ''}`;

/** A finding in one variant of its object. */
interface IdentifiedFinding {
  readonly identity: AcceptedIdentity;
  /** Absent for a document that is no object. Its name has the path of its file. */
  readonly occurrence?: Occurrence;
}

/** Earlier versions did not know the namespace of a release. They put its objects into `default`, or into none. */
const identitiesOf = ({ identity, occurrence }: IdentifiedFinding): readonly AcceptedIdentity[] => [
  identity,
  ...(occurrence?.document.destination === undefined ? [] : ['default', '']).map((namespace) => ({
    ...identity,
    object: identity.object.split('/').with(2, namespace).join('/'),
  })),
];

interface MatchedFinding extends IdentifiedFinding {
  /** The entry that accepts the finding. */
  readonly entry: AcceptedFinding | undefined;
  /** Whether `entry` still names the file that the object has left. */
  readonly isMoved: boolean;
}

/**
 * Returns a function that finds the entry for a finding in each variant. An entry may follow its object to another file, but only if the
 * same Kustomization of Flux or Application of Argo CD applies both files (`isMove`).
 */
function matcher(
  { isUnchecked }: CheckedScope,
  occurrences: Occurrences,
  entries: readonly AcceptedFinding[],
): (finding: Finding) => readonly MatchedFinding[] {
  const known = Map.groupBy(entries, findingKeyOf);
  /** An accepted object may have moved to one file, but not to two. */
  const moved = new Map<AcceptedFinding, string>();
  const hasMovedTo = (to: string, entry: AcceptedFinding): boolean => {
    const { source: from = '', object } = entry;
    return (
      isMove(from, to) &&
      !occurrences.has(from, object) &&
      !isUnchecked(from) &&
      (moved.get(entry) ?? to) === to
    );
  };
  return (finding) =>
    identify(finding, occurrences).map((one) => {
      const { source = '' } = one.identity;
      const same = identitiesOf(one).flatMap((identity) => known.get(findingKeyOf(identity)) ?? []);
      const own =
        same.find((entry) => entry.source === source) ??
        same.find((entry) => entry.source === undefined || deliveredFolderOf(entry.source) === source);
      // Without an entry for this variant, the entry of a file that the object has left can follow it.
      const left = own === undefined ? same.find((entry) => hasMovedTo(source, entry)) : undefined;
      if (left !== undefined) moved.set(left, source);
      return { ...one, entry: own ?? left, isMoved: left !== undefined };
    });
}

/**
 * Identifies a finding in each variant of its object, with the value at its path (the cause). The list is empty if the finding cannot be
 * accepted. Findings that only warn because `check --against` found them in an earlier state are identified too, since they still exist.
 */
function identify(finding: Finding, occurrences: Occurrences): readonly IdentifiedFinding[] {
  const { rule, result, inherited, object, path, message } = finding;
  if ((result !== 'fail' && inherited !== true) || !isWaivable(rule)) return [];
  const base = { rule, object: objectId(object), ...(path === undefined ? {} : { path }), message };
  const all = occurrences.of(finding);
  if (all.length === 0) return [{ identity: base }];
  const found = all.flatMap((occurrence) => {
    const cause = causeOfFinding(path, withoutSecrets(occurrence.document));
    if (cause === undefined) return [];
    const value = cause === '' ? {} : { value: shownCause(cause) };
    return { identity: { ...base, source: occurrence.variant, ...value }, occurrence };
  });
  return found.length < all.length ? [] : found;
}

/** The file of accepted findings is not secret, so it has a digest instead of the value. */
const shownCause = (cause: string): string =>
  cause === ABSENT ? ABSENT : `sha256:${hash('sha256', cause, 'hex')}`;

/** A digest of a secret value would let anyone test guesses. */
function withoutSecrets(document: Document): Document {
  if (!isSecret(document.value)) return document;
  const value: JsonValue = parseJsonBytes(reduceSecret(document));
  return { ...document, value };
}

/** Findings that do not come from a loaded rule, and are looked for in every check. */
const ALWAYS = /^(?:manifest|schema|render)\./;

/**
 * Returns a function that says whether this check evaluated an entry's rule on its object. Only then is a missing finding a fixed one.
 * @param isWhole whether an object that was not evaluated no longer exists
 */
function evaluatedEntries(
  { decision, documents }: CheckedScope,
  occurrences: Occurrences,
  isWhole = false,
): (entry: AcceptedIdentity) => boolean {
  const objects = new Set(documents.map((document) => objectId(objectOf(document))));
  return ({ rule, object, source }) =>
    (isWhole || (source === undefined ? objects.has(object) : occurrences.has(source, object))) &&
    (Object.hasOwn(decision.passed, rule) || ALWAYS.test(rule));
}

/** Orders entries by rule, object and path, so that a reviewer reads findings of one kind together. */
const byRule = (a: AcceptedIdentity, b: AcceptedIdentity): number =>
  bytewise(acceptedKeyOf(a), acceptedKeyOf(b));
