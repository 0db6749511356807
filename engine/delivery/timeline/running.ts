// SPDX-License-Identifier: Apache-2.0
// Finds out which images the sets in force want, and whether each of them runs at this moment. runs.ts joins these sightings to intervals.
import { at } from '../../../base/json/fields.ts';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { bytewise } from '../../../base/text.ts';
import { idOf, imagesOf, type JsonValue } from '../../manifest/index.ts';
import type { ImageRun } from '../../process/facts.ts';
import { hasLastingPods } from '../../process/images.ts';
import type { ApprovedObject, ApprovedSet } from '../bundle/set.ts';
import { type Inspection, isStored } from '../drift/inspection.ts';
import { isStoredAs, versionOf } from '../drift/matching.ts';
import { cachedPaths, unpack } from '../drift/stored.ts';
import { isHook, isJob } from '../ids.ts';
import type { Situation } from '../situation.ts';
import { failedRun } from './events.ts';
import { runKey } from './timeline.ts';

/** One image of one application, as the server sees it now. */
export interface Sighting extends Pick<ImageRun, 'image' | 'workloads' | 'how' | 'sets' | 'records'> {
  /** `changing`: the image runs, but an update or a scaling is under way. */
  readonly state: 'ready' | 'changing' | NonNullable<ImageRun['ended']>;
  /** Differs from an earlier value if there was a break in between. */
  readonly streak: string;
}

/** A set in force, and whether it has been reported as ready. */
export interface RunningSet {
  readonly set: ApprovedSet;
  readonly wasReady: boolean;
}

interface ImageHolder {
  readonly id: string;
  readonly object: ApprovedObject;
  readonly images: readonly string[];
  readonly isLasting: boolean;
  readonly isSuspended: boolean;
}

const digestsIn = (value: JsonValue): readonly string[] => [
  ...new Set(imagesOf({ id: idOf(value), value }).flatMap(({ digest }) => digest ?? [])),
];

const holders = new WeakMap<ApprovedSet['objects'], readonly ImageHolder[]>();

/** The objects of a set that have images with digests. */
function holdersIn({ objects }: ApprovedSet): readonly ImageHolder[] {
  const found =
    holders.get(objects) ??
    [...objects].flatMap(([id, object]) => {
      const value = parseJsonBytes(object.json);
      const images = digestsIn(value);
      if (images.length === 0) return [];
      const isSuspended = at(value, 'spec', 'suspend') === true;
      return [{ id, object, images, isLasting: hasLastingPods(value), isSuspended }];
    });
  holders.set(objects, found);
  return found;
}

/** The digests of a set's images, sorted. */
export const imagesOfSet = (set: ApprovedSet): readonly string[] =>
  [...new Set(holdersIn(set).flatMap(({ images }) => images))].sort(bytewise);

/** Those of a set's images that no object with lasting pods has. */
export function storedOnlyIn(set: ApprovedSet): readonly string[] {
  const lasting = new Set(holdersIn(set).flatMap(({ images, isLasting }) => (isLasting ? images : [])));
  return imagesOfSet(set).filter((image) => !lasting.has(image));
}

export const isRevoked = ({ record, revoked }: ApprovedSet, { timeline }: Situation): boolean =>
  revoked !== undefined || timeline.revoked.has(record);

/** The sighting of each image that an unrevoked set still decides an object with, by `runKey`. */
export function sightingsOf(
  sets: readonly RunningSet[],
  inspection: Inspection,
): ReadonlyMap<string, Sighting> {
  const { situation } = inspection;
  const wanted = sets
    .filter(({ set }) => !isRevoked(set, situation))
    .flatMap((one) =>
      holdersIn(one.set)
        .filter(({ id, object }) => situation.timeline.claims.get(id)?.digest === object.digest)
        .flatMap((holder) => holder.images.map((image) => ({ ...one, ...holder, image }))),
    );
  const groups = Map.groupBy(wanted, ({ set, image }) => runKey(set.application, image));
  return new Map([...groups].map(([key, group]) => [key, sightingOf(group, inspection)]));
}

type WantedImage = RunningSet & ImageHolder & { readonly image: string };
type ObjectState = Sighting['state'] | 'idle';

/** The state of an image is the first of these that one of its objects has. */
const WORST_FIRST = ['replaced', 'unready', 'unobserved', 'changing', 'ready'] as const;

function sightingOf(all: readonly WantedImage[], inspection: Inspection): Sighting {
  const lasting = all.filter(({ isLasting }) => isLasting);
  const counted = lasting.length > 0 ? lasting : all;
  const states = counted.map((one) => (one.isLasting ? podsState : storedState)(one, inspection));
  const distinct = (values: readonly string[]): readonly string[] => [...new Set(values)].sort(bytewise);
  const streaks = lasting.map(({ id }) => {
    const stored = inspection.cluster.read(id);
    return isStored(stored) ? `${id} ${stored.content.uid} ${stored.pods?.breaks}` : id;
  });
  return {
    image: all[0]?.image ?? '',
    workloads: distinct(counted.map(({ id }) => id)),
    how: lasting.length > 0 ? 'ready' : 'stored',
    sets: distinct(counted.map(({ set }) => set.digest)),
    records: distinct(counted.map(({ set }) => set.record)),
    // Suspended objects and workloads without replicas neither run an image nor keep it from running.
    state: WORST_FIRST.find((state) => states.includes(state)) ?? 'unready',
    streak: distinct(streaks).join('\n'),
  };
}

function podsState(wanted: WantedImage, inspection: Inspection): ObjectState {
  const [content, stored] = [contentState(wanted, inspection), inspection.cluster.read(wanted.id)];
  if (!isStored(stored) || (content !== 'ready' && content !== 'changing')) return content;
  const state = stored.pods?.state ?? 'unready';
  return state === 'ready' ? content : state === 'unsure' ? 'unobserved' : state;
}

/** An object without lasting pods counts once its set is ready. Jobs and hooks may be gone by then. */
function storedState(wanted: WantedImage, inspection: Inspection): ObjectState {
  const { id, object, wasReady, isSuspended } = wanted;
  if (isSuspended) return 'idle';
  const stored = inspection.cluster.read(id);
  const hasFailed = isStored(stored)
    ? stored.hasFailed || stored.isFailing
    : inspection.situation.timeline.stored.get(id)?.digest === failedRun(object.digest);
  if (hasFailed) return 'unready';
  const state = isJob(id) || isHook(object) ? 'ready' : contentState(wanted, inspection);
  return state === 'ready' && !wasReady ? 'changing' : state;
}

/** Whether the object is stored as approved. While a later set is applied, it may have another approved version with the same image. */
function contentState({ id, object, image }: WantedImage, inspection: Inspection): ObjectState {
  const { situation, cluster } = inspection;
  const stored = cluster.read(id);
  if (!isStored(stored)) return stored === 'absent' ? 'unready' : 'unobserved';
  const { content } = stored;
  if (
    !cachedPaths(content, ['images'], () => digestsIn(parseJsonBytes(unpack(content).json))).includes(image)
  )
    return 'replaced';
  const matches = (digest: string | undefined): boolean =>
    isStoredAs(versionOf(id, digest, situation), inspection);
  if (matches(object.digest)) return 'ready';
  const others = situation.catalogue.listing(id).filter((set) => !isRevoked(set, situation));
  const versions = new Set(others.map(({ objects }) => objects.get(id)?.digest));
  const admitted = situation.timeline.seen.get(id)?.digest;
  const likely = [...(versions.has(admitted) ? [admitted] : []), ...versions].slice(0, MOST_VERSIONS);
  return likely.some(matches) ? 'changing' : 'unready';
}

/** More versions would push each other out of the cache of comparisons. */
const MOST_VERSIONS = 4;
