// SPDX-License-Identifier: Apache-2.0
// Decides whether one object of a protected environment is drift: it differs from its approved version, is missing, or is not approved.
// `timeline.claims` says which version each object should have. An object whose set is still being applied may be one version behind.
import { isSameJson } from '../compare/gap.ts';
import { isHook, isJob, isNamespace, splitObjectId } from '../ids.ts';
import type { Situation } from '../situation.ts';
import { GONE } from '../timeline/events.ts';
import { explain } from './derived.ts';
import { overriddenPaths, valueAtPointer } from './fingerprints.ts';
import { type Inspection, isStored, patienceMs } from './inspection.ts';
import { differingPaths, isStoredAs, type ObjectVersion, readBack, versionOf } from './matching.ts';
import type { Drift } from './predicates.ts';
import { fieldWritesOf, type StoredContent, type StoredObject, unpack } from './stored.ts';

/** `isOrphan`: the garbage collector should soon delete the object, so it is drift only if it stays. */
export type DriftFinding = Omit<Drift, 'since'> & { readonly isOrphan?: true };

type Result = DriftFinding | 'same' | 'unknown';
type ObjectClaim = NonNullable<ReturnType<Situation['timeline']['claims']['get']>>;

const MOST_PATHS = 20;
const MOST_PATH_LENGTH = 300;

/** The result is `unknown` if the object cannot be read, or if the change bundle of its set is in no record source any more. */
export function driftOf(id: string, inspection: Inspection): Result {
  const claim = inspection.situation.timeline.claims.get(id);
  if (claim === undefined || claim.digest === GONE) return ofUnlisted(id, claim, inspection);
  const version = versionOf(id, claim.digest, inspection.situation);
  const stored = version === undefined ? 'unknown' : readBack(version, inspection);
  if (version === undefined || stored === 'unknown' || stored === 'forbidden') return 'unknown';
  return isStored(stored) && !stored.content.isEnding
    ? ofPresent(stored, version, claim, inspection)
    : ofAbsent(version, claim, inspection);
}

const runsOnce = ({ id, object }: ObjectVersion): boolean => isJob(id) || isHook(object);

const isRecent = (time: string, situation: Situation): boolean =>
  situation.now.getTime() - Date.parse(time) < patienceMs(situation);

/** Whether the deliverer may still be applying the set that decides an object. */
function isUnderWay({ set, time }: ObjectClaim, situation: Situation): boolean {
  const reported = situation.timeline.reported.get(set);
  const isDone = reported !== undefined && reported.time >= time && reported.summary.startsWith('complete');
  return !isDone && isRecent(time, situation);
}

function ofPresent(
  { content }: StoredObject,
  version: ObjectVersion,
  claim: ObjectClaim,
  inspection: Inspection,
): Result {
  const { id, expected } = version;
  const differing = differingPaths(content, version, inspection);
  const isBehind =
    differing.length > 0 &&
    (runsOnce(version) || isUnderWay(claim, inspection.situation)) &&
    earlierVersions(id, inspection.situation).some((earlier) => isStoredAs(earlier, inspection));
  const isApproved = (path: string, object: unknown): boolean =>
    isSameJson(valueAtPointer(expected.defaulted, path) ?? null, valueAtPointer(object, path) ?? null);
  const override = overrideOf(id, content, inspection);
  const written = override?.paths.filter((path) => path !== '' && !isApproved(path, override.object)) ?? [];
  const paths = [...(isBehind ? [] : differing), ...written];
  if (paths.length === 0) return 'same';
  const isTheirs = written.length > 0 || override?.paths.includes('') === true;
  return {
    ...found(id, 'changed', paths, content),
    set: claim.set,
    ...(isTheirs && override && { by: override.by }),
  };
}

function ofAbsent(version: ObjectVersion, claim: ObjectClaim, inspection: Inspection): Result {
  const { id } = version;
  const { situation } = inspection;
  const { claims, seen, permitted } = situation.timeline;
  const missing = { id, kind: 'missing', paths: [], set: claim.set } as const;
  if (runsOnce(version) || claims.get(`/Namespace//${splitObjectId(id).namespace}`)?.digest === GONE)
    return 'same';
  const [admitted, override] = [seen.get(id), overrideOf(id, undefined, inspection)];
  const isLatest = (time: string): boolean => time >= claim.time && time >= (admitted?.time ?? '');
  if (override?.paths.includes('') === true && isLatest(override.time))
    return { ...missing, by: override.by };
  const byOperator = permitted.get(id);
  if (byOperator?.digest === GONE && isLatest(byOperator.time)) return 'same';
  // A deliverer deletes an object in order to create it again with another immutable field.
  const isReplaced = admitted?.digest === GONE && isRecent(admitted.time, situation);
  return isReplaced || isUnderWay(claim, situation) ? 'same' : missing;
}

/** An object that no set lists, or that a set deletes (`claim`). */
function ofUnlisted(id: string, claim: ObjectClaim | undefined, inspection: Inspection): Result {
  const { situation } = inspection;
  const stored = inspection.cluster.read(id);
  if (!isStored(stored)) return stored === 'absent' ? 'same' : 'unknown';
  const { content } = stored;
  if (content.isEnding) return 'same';
  const unapproved = () => ({ ...found(id, 'unapproved', [], content), ...(claim && { set: claim.set }) });
  const override = overrideOf(id, content, inspection);
  if (override?.paths.includes('') === true) return { ...unapproved(), by: override.by };
  if (claim === undefined && (isNamespace(id) || !inspection.needsRecord(id))) return 'same';
  const isPruning = claim !== undefined && isUnderWay(claim, situation);
  const isLeftOver = (version: ObjectVersion): boolean =>
    (isPruning || runsOnce(version)) && isStoredAs(version, inspection);
  if (earlierVersions(id, situation).some(isLeftOver)) return 'same';
  const explanation = explain(id, stored, inspection);
  if (explanation === 'unknown') return explanation;
  if (explanation === 'orphan') return { ...unapproved(), isOrphan: true };
  const by = override !== undefined && override.paths.length > 0 && { by: override.by };
  if (explanation === 'unexplained') return { ...unapproved(), ...by };
  const paths = [...explanation, ...(override?.paths ?? [])];
  return paths.length === 0 ? 'same' : { ...found(id, 'changed', paths, content), ...by };
}

const MOST_EARLIER = 3;

/** The latest versions of an object in sets that have been in force, and the version of a hook or Job that was last read back. */
function earlierVersions(id: string, situation: Situation): readonly ObjectVersion[] {
  const { catalogue, timeline } = situation;
  const listed = catalogue
    .listing(id)
    .filter(({ record }) => timeline.confirmed.has(record))
    .flatMap(({ objects }) => objects.get(id)?.digest ?? []);
  const digests = new Set([timeline.stored.get(id)?.digest, ...[...new Set(listed)].slice(0, MOST_EARLIER)]);
  return [...digests].flatMap((digest) => versionOf(id, digest, situation) ?? []);
}

/** The last change of a person, with the paths that still have the values which that person wrote. */
function overrideOf(id: string, content: StoredContent | undefined, { situation }: Inspection) {
  const event = situation.timeline.overridden.get(id);
  if (event === undefined || event.changes.length === 0) return undefined;
  const { user, under, time } = event;
  const object = content && unpack(content).value;
  return { by: { user, under }, time, object, paths: overriddenPaths(event, object) };
}

function found(id: string, kind: Drift['kind'], paths: readonly string[], content: StoredContent) {
  const writes = fieldWritesOf(unpack(content).value).filter(({ subresource }) => subresource !== 'status');
  // Kubernetes gives the entry of a scale no time, and removes it when somebody else changes the replicas.
  const scale = writes.find(({ subresource }) => subresource === 'scale' && paths.includes('/spec/replicas'));
  const latest = scale ?? writes[0];
  const distinct = [...new Set(paths)].sort().slice(0, MOST_PATHS);
  return {
    id,
    kind,
    paths: distinct.map((path) => path.slice(0, MOST_PATH_LENGTH).toWellFormed()),
    ...(latest && { manager: latest.manager }),
  };
}
