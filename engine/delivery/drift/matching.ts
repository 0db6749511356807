// SPDX-License-Identifier: Apache-2.0
// Compares an object that was read back with one of its approved versions. A version is named by its digest, as in the listing of a set.
import type { ApprovedObject, ApprovedSet } from '../bundle/set.ts';
import { compareContent, type ExpectedObject } from '../compare/index.ts';
import { splitObjectId } from '../ids.ts';
import type { Situation } from '../situation.ts';
import { isCaBundle } from './ca_bundle.ts';
import { contentFingerprint, isPermitted } from './fingerprints.ts';
import { type Inspection, isStored, type ReadResult } from './inspection.ts';
import { cachedPaths, type StoredContent, unpack } from './stored.ts';
import {
  declaredMutations,
  isWrittenByCluster,
  operatorsOf,
  routineMutations,
  statedMutations,
} from './tolerated.ts';

/** One approved version of an object, and a set that has it. */
export interface ObjectVersion {
  readonly id: string;
  readonly set: ApprovedSet;
  readonly object: ApprovedObject;
  readonly expected: ExpectedObject;
}

/** Undefined if no valid change bundle has this version any more. */
export function versionOf(
  id: string,
  digest: string | undefined,
  { catalogue }: Situation,
): ObjectVersion | undefined {
  if (digest === undefined) return undefined;
  const set = catalogue
    .listing(id)
    .find(({ refusal, objects }) => refusal === undefined && objects.get(id)?.digest === digest);
  const [object, expected] = [set?.objects.get(id), set && catalogue.expected(set, id)];
  return set && object && expected && { id, set, object, expected };
}

/** Reads an object in the API version in which it was approved. */
export const readBack = ({ id, expected }: ObjectVersion, { cluster }: Inspection): ReadResult =>
  cluster.read(id, expected.apiVersion);

/** The paths at which stored content differs from a version, apart from those that admission permits. */
export function differingPaths(
  content: StoredContent,
  version: ObjectVersion,
  inspection: Inspection,
): readonly string[] {
  const { id, set, object, expected } = version;
  const declared = compared(content, version, inspection, 'declared');
  // A `caBundle` decides whom the API server trusts, so the `paths` of an operator do not excuse it for other writers.
  const hasPaths = operatorsOf(id, inspection).some((entry) => entry.paths !== undefined);
  const caBundles = hasPaths ? compared(content, version, inspection, 'stated').filter(isCaBundle) : [];
  const paths = caBundles.length === 0 ? declared : [...new Set([...declared, ...caBundles])];
  if (paths.length === 0) return paths;
  const { timeline } = inspection.situation;
  const isOperators =
    timeline.permitted.has(id) && isPermitted(id, fingerprintIn(content, object.digest), timeline);
  const about = { id, content, set, stated: expected.stated };
  return isOperators ? [] : paths.filter((path) => !isWrittenByCluster(path, about, inspection));
}

/** The fingerprint of stored content, computed once. */
export const fingerprintIn = (content: StoredContent, version: string): string =>
  cachedPaths(content, [version], () => [contentFingerprint(unpack(content).value, version)]).join();

function compared(
  content: StoredContent,
  { id, expected }: ObjectVersion,
  inspection: Inspection,
  tolerance: 'declared' | 'stated' | 'routine',
): readonly string[] {
  const { project, definitions } = inspection;
  const { group, kind } = splitObjectId(id);
  return cachedPaths(content, [expected, project, definitions?.of(group, kind), tolerance], () => {
    const given = unpack(content);
    const mutations = [
      ...routineMutations(id, given.value, inspection),
      ...(tolerance === 'declared' ? declaredMutations(id, inspection) : []),
      ...(tolerance === 'stated' ? statedMutations(inspection) : []),
    ];
    return compareContent(expected, { given, mutations, definitions }).differences.map(({ path }) => path);
  });
}

/** Whether the cluster stores an object in this version, apart from the differences that admission permits. */
export function isStoredAs(version: ObjectVersion | undefined, inspection: Inspection): boolean {
  const stored = version === undefined ? 'unknown' : readBack(version, inspection);
  return (
    version !== undefined &&
    isStored(stored) &&
    !stored.content.isEnding &&
    differingPaths(stored.content, version, inspection).length === 0
  );
}

/**
 * Whether this version has been applied. Two versions may differ only where changes are tolerated, as in the replicas of an autoscaled
 * workload. The object then matches both, and counts as the one that was last admitted, unless it equals this one exactly.
 */
export function isApplied(version: ObjectVersion | undefined, inspection: Inspection): boolean {
  if (version === undefined || !isStoredAs(version, inspection)) return false;
  const { id, object } = version;
  const admitted = inspection.situation.timeline.seen.get(id)?.digest;
  if (admitted === object.digest || !isStoredAs(versionOf(id, admitted, inspection.situation), inspection))
    return true;
  const stored = readBack(version, inspection);
  return isStored(stored) && compared(stored.content, version, inspection, 'routine').length === 0;
}
