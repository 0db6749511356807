// SPDX-License-Identifier: Apache-2.0
// A set of objects as `approve` and `reject` show it: every object, image and deletion, the changes, and the findings. The set comes from
// manifests or from a verified record.

import { verifyRecord } from '../../../attest/index.ts';
import { oneLine } from '../../../base/escape/log.ts';
import { isApprovalRule } from '../../../engine/approvals/index.ts';
import { type ApprovedOutline, outlineOf } from '../../../engine/approvals/outline.ts';
import { isSetNotice } from '../../../engine/evaluate/decide/notices.ts';
import { objectId } from '../../../engine/index.ts';
import type { JsonValue } from '../../../engine/manifest/index.ts';
import { isProcessRule } from '../../../engine/process/rules.ts';
import { objectsOf, readListing } from '../../../engine/record/listing.ts';
import { DECISION_TYPES, type DecisionPredicate, readDecision } from '../../../engine/record/predicate.ts';
import { refuseDuplicates } from '../../../engine/record/set.ts';
import { openYamlReader } from '../../../engine/toolchain/yaml.ts';
import { readSource } from '../../../project/files/read.ts';
import { findInstallation } from '../../../project/installation.ts';
import { listsBeside } from '../../../project/ledger/lists.ts';
import { trustOf } from '../../../project/people/standing.ts';
import { countKinds, inReviewOrder, STATES, type StatedObject } from '../../../reports/html/report/kinds.ts';
import { UsageError } from '../../exit.ts';
import { noticeLines } from '../../output/text/notices.ts';
import type { SigningContext } from '../context.ts';
import { differences } from './differences.ts';
import { type EarlierSet, storedObjectsById } from './effective.ts';
import { namedVersion } from './version.ts';

/** The content of a set. Digests are lower-case hex SHA-256. */
export interface ShownSet {
  readonly digest: string;
  readonly verdict: string;
  /** The digest of the policies that evaluated the set. Absent in a record that binds the whole Project. */
  readonly policiesDigest?: string | undefined;
  /** Only for a set of version 2. */
  readonly outline?: ApprovedOutline | undefined;
  /** An object without a digest is to be deleted. */
  readonly objects: readonly { readonly id: string; readonly digest?: string }[];
  readonly images: readonly string[];
  /** How many further images there are, if a record does not list all of them. */
  readonly omittedImages?: number;
  /** `result: rule: object`, with the waiver if there is one. */
  readonly findings: readonly string[];
  /** The object in its present form, without secret values; absent if only its digest is known. */
  readonly objectOf?: (id: string) => JsonValue | undefined;
}

/**
 * Evaluates manifests as `check` does.
 * @param isRejected a rejection of the bare objects holds under every application and revision, so it needs no set of version 2
 * @throws the errors of `check`
 */
export async function setOfManifests(
  { found, environment, args, io }: SigningContext,
  isRejected = false,
): Promise<ShownSet> {
  const { version2, digest: listed } = namedVersion(
    args,
    environment.implicitDeletes === 'deny' && !isRejected,
  );
  // Loaded only if there is a set to evaluate.
  const { evaluateCheck } = await import('../../check/evaluate.ts');
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const setting = {
    args,
    failOn: 'fail',
    key: undefined, // no record is signed
    isApproved: true, // read the objects as for a record, so that the set gets the same digest
    version2,
    installation,
    reader,
    found,
    tokens: {}, // no id tokens of a CI job
  } as const;
  const { evaluation } = await evaluateCheck(environment, setting, io);
  if (environment.accepted !== undefined)
    (await import('../../check/accepted.ts')).noteAcceptedBlock(environment, io);
  const { decision, set } = evaluation;
  // No record can be made of such a set, so nobody can approve it.
  refuseDuplicates(set);
  if (listed !== undefined && listed !== set.digest)
    throw new UsageError(
      `the objects are not those of --listing: they make the set sha256:${set.digest}, not sha256:${listed}`,
      'check out the commit of the check, and use its paths and flags for rendering; --previous with that file shows which objects differ',
    );
  // Findings about missing approvals are left out, because this command gives the approval.
  const findings = decision.findings.filter(({ rule }) => !isApprovalRule(rule));
  let stored: ReturnType<typeof storedObjectsById> | undefined;
  const objectOf = (id: string): JsonValue | undefined => {
    stored ??= storedObjectsById(evaluation.storedInputs?.().bytes);
    return stored.get(id);
  };
  return {
    objectOf,
    digest: set.digest,
    outline: outlineOf(readListing(set.listing) ?? { objects: [] }),
    verdict: verdictOf(decision),
    policiesDigest: evaluation.binding?.policiesDigest,
    objects: set.entries,
    images: evaluation.images().map(({ ref }) => ref),
    findings: [
      ...findings
        .filter((one) => !isSetNotice(one))
        .map(
          ({ result, rule, object, message, waiver }) =>
            `${result}: ${rule}: ${objectId(object)}: ${message}${waiver === undefined ? '' : ` (waived by sha256:${waiver})`}`,
        ),
      ...noticeLines(findings.filter(isSetNotice)),
    ],
  };
}

/** The verdict that the set will have once it is approved. */
function verdictOf({
  verdict,
  findings,
}: {
  readonly verdict: string;
  readonly findings: readonly { readonly result: unknown; readonly rule: unknown }[];
}): string {
  const failing = findings.filter(({ result }) => result === 'fail');
  const others = failing.map(({ rule }) => String(rule)).filter((rule) => !isApprovalRule(rule));
  if (verdict !== 'deny' || !others.every(isProcessRule)) return verdict;
  return `allow, once it is approved${others.length === 0 ? '' : ' and its promotion and freezes are met or lifted'}`;
}

/** The set of a record, or the reason why the record does not hold. */
export function setOfRecord(path: string, { found, environment, io }: SigningContext): ShownSet | string {
  const verdict = verifyRecord(readSource(path).bytes, trustOf(found.project), {
    use: 'record',
    predicateType: DECISION_TYPES,
    environment: environment.name,
    at: io.now(),
  });
  if (!verdict.ok)
    return `${oneLine(JSON.stringify(path))} does not hold: ${verdict.reason} [${verdict.code}]`;
  const decided = readDecision(verdict.value.statement);
  const own = decided.scope.environment;
  if (own !== environment.name)
    return `${oneLine(JSON.stringify(path))} is for another environment, ${oneLine(JSON.stringify(own ?? 'none'))}`;
  return shownSet(decided, path);
}

/**
 * Returns the objects that an approval covers, so that they can be shown before it is signed.
 * @throws {EngineError} RECORD_LIST if the list of a large set is not beside its record
 */
function shownSet(decided: DecisionPredicate, path: string): ShownSet {
  const { set, images, omittedImages, findings, omittedFindings = [], verdict } = decided;
  const listed = objectsOf(set, listsBeside(path));
  const { objects, deletes = [] } = listed;
  return {
    digest: set.digest.sha256,
    outline: outlineOf(listed),
    policiesDigest: decided.policiesDigest?.sha256,
    verdict: verdictOf({ verdict, findings: [...findings, ...omittedFindings] }),
    objects: [
      ...objects.map(({ id, digest }) => ({ id, digest: digest.sha256 })),
      ...deletes.map((id) => ({ id })),
    ],
    images: images.map(({ ref }) => ref),
    ...(omittedImages === undefined ? {} : { omittedImages: omittedImages.count }),
    findings: [
      ...findings
        .filter((one) => !isApprovalRule(one.rule) && !isSetNotice(one))
        .map(({ result, rule, object }) => `${result}: ${rule}: ${object}`),
      ...noticeLines(findings.filter(isSetNotice)),
      ...omittedFindings.map(({ result, rule, count }) => `${result}: ${rule}: ${count} more objects`),
    ],
  };
}

/** A set with more objects does not fit a screen, so it is counted by kind and sorted for review. */
const FEW = 20;

/**
 * The set as text. With an earlier state, also shows the differences from it.
 * @param isScreen repeats the counts at the end, because the beginning of a long list scrolls away
 */
export function setText(set: ShownSet, before: EarlierSet | undefined, isScreen = false): string {
  const words = {
    changed: 'changed',
    deleted: 'delete',
    new: before ? 'new' : 'object',
    gone: set.outline === undefined ? 'gone' : 'stays',
    same: 'same',
  };
  const stated = [
    ...set.objects.map(({ id, digest }): StatedObject => {
      const was = before?.objects.get(id);
      // A listing writes `-` as the digest of an object that is to be deleted. `gone` objects are only missing from the new set.
      if (digest === undefined || digest === '-') return { id, state: 'deleted' };
      return { id, state: was === undefined ? 'new' : was === digest ? 'same' : 'changed' };
    }),
    ...(before?.gone ?? []).map((id): StatedObject => ({ id, state: 'gone' })),
  ];
  const changes = (id: string): readonly string[] => {
    const [was, is] = [before?.objectOf?.(id), set.objectOf?.(id)];
    return was === undefined || is === undefined ? [] : differences(was, is);
  };
  const isLong = stated.length > FEW;
  const ordered = isLong ? inReviewOrder(stated) : stated;
  const kinds = isLong ? kindLines(ordered, before !== undefined) : [];
  return `${[
    `set sha256:${set.digest}: ${set.verdict}`,
    ...(set.outline === undefined ? [] : headingLines(set.outline)),
    ...(before === undefined ? [] : [`compared with ${before.title}:`]),
    ...kinds,
    ...ordered.flatMap(({ id, state }) => [
      `${words[state]} ${oneLine(id)}`,
      ...(state === 'changed' ? changes(id).map((line) => `    ${line}`) : []),
    ]),
    ...set.images.map((ref) => `image ${oneLine(ref)}`),
    ...(set.omittedImages === undefined ? [] : [`and ${set.omittedImages} more images`]),
    ...set.findings.map(oneLine),
    ...(isScreen ? kinds : []),
  ].join('\n')}\n`;
}

const headingLines = ({ application, revision }: ApprovedOutline): readonly string[] => [
  application === undefined ? 'no application' : `application ${oneLine(application)}`,
  revision === undefined ? 'no revision' : `revision ${oneLine(revision)}`,
];

/** One line for each kind: `kind RoleBinding (access rights): 1 changed, 2 new`. */
function kindLines(objects: readonly StatedObject[], isCompared: boolean): readonly string[] {
  const words = {
    changed: 'changed',
    deleted: 'to be deleted',
    new: isCompared ? 'new' : 'to be applied',
    gone: 'gone',
    same: 'unchanged',
  };
  return countKinds(objects).map(({ name, topic, counts }) => {
    const parts = STATES.filter((state) => counts[state] > 0).map(
      (state) => `${counts[state]} ${words[state]}`,
    );
    return oneLine(
      `kind ${name || 'unknown'}${topic === undefined ? '' : ` (${topic})`}: ${parts.join(', ')}`,
    );
  });
}

/** Reads a listing that `check --record` wrote, as an earlier state to compare with. @throws {UsageError} */
export function listedBefore(file: string, set: ShownSet): EarlierSet {
  const lines = Buffer.from(readSource(file).bytes)
    .toString('utf8')
    .split('\n')
    .filter((line) => !/^(?:$|version {2}|application {2}|revision {2})/.test(line));
  const objects = new Map(
    lines.map((line) => {
      const match = /^([0-9a-f]{64}|-) {2}(.+)$/.exec(line);
      if (match === null)
        throw new UsageError(
          `--previous ${JSON.stringify(file)} is not the listing of a set`,
          'use the FILE.set.txt beside a record',
        );
      return [match[2] ?? '', match[1] ?? ''] as const;
    }),
  );
  const now = new Set(set.objects.map(({ id }) => id));
  return {
    title: file,
    objects,
    gone: [...objects].flatMap(([id, digest]) => (now.has(id) || digest === '-' ? [] : [id])),
  };
}
