// SPDX-License-Identifier: Apache-2.0
// Reads from the webhook's statements in the ledger whether an approved set has been applied, denied or replaced, for a pipeline that waits
// for it.
import { at, listAt, textAt, textsAt } from '../../../../base/json/fields.ts';
import { parseJsonBytes } from '../../../../base/json/parse.ts';
import { BUILT_IN_GROUPS } from '../../../manifest/custom/field_names.ts';
import type { ListedObjects } from '../../../record/listing.ts';
import { idInCluster, isNamespace, splitObjectId, withoutNamespace } from '../../ids.ts';
import { APPLIED_TYPE, type AppliedPredicate } from '../../timeline/applied.ts';
import { GONE } from '../../timeline/events.ts';
import { readEvents } from '../../timeline/statements.ts';
import { applyEvent, emptyTimeline, endOfSet, openDrift, type Timeline } from '../../timeline/timeline.ts';
import { type Progress, waiting } from './progress.ts';
import { driftDetails, type Goal, reportedProgress } from './reported.ts';

/** The set that somebody waits for. Digests are SHA-256 (hex). */
export interface AwaitedSet {
  readonly environment: string;
  readonly set: string;
  /** The digest and the time of its record. */
  readonly record: string;
  readonly time: string;
  /** The digest of each object by its id, or `GONE` for an object that the set deletes. */
  readonly objects: ReadonlyMap<string, string>;
}

export const awaitedObjects = ({ objects, deletes = [] }: ListedObjects): AwaitedSet['objects'] =>
  new Map([
    ...deletes.flatMap((id) => idsOf(id).map((one) => [one, GONE] as const)),
    ...objects.flatMap(({ id, digest }) => idsOf(id).map((one) => [one, digest.sha256] as const)),
  ]);

/** Only the cluster knows whether a custom kind has a namespace, so such an object is awaited under both ids. */
const idsOf = (id: string): readonly string[] =>
  BUILT_IN_GROUPS.has(splitObjectId(id).group) ? [idInCluster(id)] : [id, withoutNamespace(id)];

type Cluster = AppliedPredicate['cluster'];

const SOME_ARRIVED = 'some objects have arrived';

const predicateOf = (payload: Uint8Array): unknown => at(parseJsonBytes(payload), 'predicate');

/** The ids of a set's objects that a record of an admission denies in the set's environment. */
export function deniedIds(payload: Uint8Array, { environment, objects }: AwaitedSet): readonly string[] {
  const record = predicateOf(payload);
  const isDenial = at(record, 'phase') === 'admission' && at(record, 'verdict') === 'deny';
  if (!isDenial || at(record, 'enforced') === false || at(record, 'scope', 'environment') !== environment)
    return [];
  const ids = listAt(record, 'set', 'objects').flatMap((one) => textAt(one, 'id') ?? []);
  return [...ids, ...textsAt(record, 'set', 'deletes')].filter((id) => objects.has(id));
}

/** The names of the clusters that statements come from. */
export const clusterNames = (payloads: readonly Uint8Array[]): readonly string[] => [
  ...new Set(payloads.flatMap((payload) => readEvents(payload)?.cluster.name ?? [])),
];

/**
 * The progress of a set in one cluster. It is read from the webhook's events and reports there. Until the set is complete or admitted, a
 * denied admission of one of the set's objects makes it denied.
 * @param payloads verified statements of the webhook
 * @param wanted without a uid, the cluster of the newest statement counts, because a rebuilt cluster keeps its name
 */
export function ledgerProgress(
  payloads: readonly Uint8Array[],
  awaited: AwaitedSet,
  wanted: Cluster,
  goal: Goal,
): Progress {
  const named = payloads
    .flatMap((payload) => [readEvents(payload) ?? []].flat().map((events) => ({ ...events, payload })))
    .filter(({ environment }) => environment === awaited.environment)
    .filter(({ cluster }) => wanted.name === undefined || cluster.name === wanted.name)
    .sort((a, b) => Date.parse(a.time) - Date.parse(b.time));
  const uid = wanted.uid ?? named.at(-1)?.cluster.uid;
  const here = named.filter(({ cluster }) => cluster.uid === uid);
  const report = here
    .map(({ payload }) => parseJsonBytes(payload))
    .findLast(
      (one) =>
        at(one, 'predicateType') === APPLIED_TYPE &&
        textAt(listAt(one, 'subject')[0], 'digest', 'sha256') === awaited.set,
    );
  const timeline = emptyTimeline();
  for (const event of here.flatMap(({ events }) => events)) applyEvent(timeline, event);
  const predicate = at(report, 'predicate');
  const outdated = withoutReport(timeline, predicate, awaited);
  const drift = openDrift(timeline).filter(({ id, kind }) =>
    kind === 'unapproved' ? awaited.objects.get(id) === GONE : awaited.objects.has(id),
  );
  // Drift that an apply has left behind keeps a set from being reported until `completeWithin` has passed.
  const isHeldUp = outdated?.message === SOME_ARRIVED && drift.length > 0;
  const stated = isHeldUp
    ? { ...outdated, details: driftDetails(drift) }
    : (outdated ?? reportedProgress(predicate, drift, goal));
  const hasArrived =
    outdated === undefined && ['complete', 'admitted'].includes(textAt(predicate, 'status') ?? '');
  return hasArrived || stated.state === 'denied' ? stated : (denialIn(payloads, awaited, wanted) ?? stated);
}

/**
 * The progress according to the webhook's events; undefined if `report`, its last `applied/v1` about the set, counts. That report counts
 * only if the set has not been revoked, replaced or changed by another set since.
 */
function withoutReport(timeline: Timeline, report: unknown, awaited: AwaitedSet): Progress | undefined {
  const { set, record, objects } = awaited;
  const revoked = timeline.revoked.get(record);
  if (revoked !== undefined)
    return { state: 'denied', message: `the record no longer counts: ${revoked.message}` };
  const end = endOfSet(timeline, set);
  if (end !== undefined) return waiting(`set sha256:${end.by} replaced this set at ${end.time}`);
  const startedAt = timeline.started.get(set)?.time;
  const reportedAt = textAt(report, 'repeats') ?? textAt(report, 'time');
  if (startedAt === undefined && reportedAt === undefined && timeline.admitted.has(set))
    return waiting(
      'the webhook has allowed objects of the set, but the server has found none in the cluster',
    );
  if (reportedAt === undefined || reportedAt < (startedAt ?? ''))
    return waiting(startedAt === undefined ? 'no object of the set has arrived' : SOME_ARRIVED);
  // `claims` says which set decides each object. This finds an object that a later set has given other content.
  const [id, claim] =
    [...timeline.claims].find(
      ([one, { digest, time }]) =>
        time > (startedAt ?? reportedAt) && !isNamespace(one) && (objects.get(one) ?? digest) !== digest,
    ) ?? [];
  return claim && waiting(`set sha256:${claim.set} changed ${id} at ${claim.time}`);
}

/** The denials of the set's objects since its record was made. */
function denialIn(
  payloads: readonly Uint8Array[],
  awaited: AwaitedSet,
  { name }: Cluster,
): Progress | undefined {
  const details = payloads.flatMap((payload) => {
    const record = predicateOf(payload);
    const clusters = textsAt(record, 'scope', 'clusters');
    const isHere = name === undefined || clusters.length === 0 || clusters.includes(name);
    if (!isHere || !(Date.parse(textAt(record, 'time') ?? '') >= Date.parse(awaited.time))) return [];
    const failed = listAt(record, 'findings').filter((one) => at(one, 'result') === 'fail');
    const rules = [...new Set(failed.map((one) => textAt(one, 'rule')))].join(', ');
    const who = textAt(record, 'requester', 'id') ?? 'an unknown user';
    return deniedIds(payload, awaited).map(
      (id) => `${id} by ${who} [${rules}]: countersign explain ${textAt(record, 'id')}`,
    );
  });
  if (details.length === 0) return undefined;
  const message = `the webhook has denied ${details.length === 1 ? 'an object' : `${details.length} objects`} of the set`;
  return { state: 'denied', message, details };
}
