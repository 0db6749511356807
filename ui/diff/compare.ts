// SPDX-License-Identifier: Apache-2.0
// Compares two recorded sets. The digests decide what is new, changed and gone; contents only add the lines.
import { EngineError } from '../../engine/index.ts';
import { type ListedObjects, objectsOf } from '../../engine/record/listing.ts';
import type { DiffLine } from '../../pages/parts/index.ts';
import { changedLines } from '../../pages/yaml/index.ts';
import { listsIn } from '../../project/ledger/lists.ts';
import { type Contents, contentsOf, type Side } from './contents.ts';

/** `deleted`: the change deletes the object. `gone`: the earlier set had it, and this one does not name it. */
export const STATES = ['changed', 'deleted', 'new', 'gone', 'same'] as const;
export type ObjectState = (typeof STATES)[number];

export interface ObjectDiff {
  readonly id: string;
  readonly state: ObjectState;
  readonly digest?: string | undefined;
  readonly digestBefore?: string | undefined;
  readonly lines?: readonly DiffLine[];
  /** The number of further lines that are not shown. */
  readonly moreLines?: number;
  /** `content`: only the digest is known. `earlier`: the lines are the whole new object, because the old one is unknown. `room`: the diff is full. */
  readonly lacks?: 'content' | 'earlier' | 'room';
}

/** The differences of a set, or the reason why they are unknown. */
export type Diff =
  | { readonly kind: 'unknown'; readonly why: string }
  | {
      readonly kind: 'compared';
      /** SHA-256 (hex) of the set. */
      readonly set: string;
      /** The earlier change. Absent if there is none, so that all objects are new. */
      readonly before?: { readonly name: string; readonly href: string; readonly time: string };
      /** Set if an earlier change exists but cannot be read. All objects are then shown as new. */
      readonly beforeFault?: string;
      readonly counts: Readonly<Record<ObjectState, number>>;
      /** The first objects of each state. */
      readonly objects: readonly ObjectDiff[];
      readonly hasSecrets: boolean;
    };

export interface Comparison {
  /** The state folder. */
  readonly state: string;
  readonly now: Side;
  readonly before?: Side | undefined;
}

export const LIMITS = { objectsOfState: 200, linesOfObject: 1000, lines: 5000 } as const;

function listed({ decision }: Side, state: string): ListedObjects | undefined {
  try {
    return objectsOf(decision.set, listsIn(state));
  } catch (error) {
    if (error instanceof EngineError) return undefined;
    throw error;
  }
}

const NO_LIST = 'the list of its objects is not in the state folder of this server';

/** Compares a set with an earlier one. It reads and parses kept inputs, so large sets need a thread. */
export function compare({ state, now, before }: Comparison): Diff {
  const [is, was] = [listed(now, state), before && listed(before, state)];
  if (is === undefined) return { kind: 'unknown', why: NO_LIST };
  const all = Map.groupBy(statesOf(is, was), (object) => object.state);
  const count = (one: ObjectState): number => all.get(one)?.length ?? 0;
  const first = STATES.flatMap((one) => all.get(one)?.slice(0, LIMITS.objectsOfState) ?? []);
  return {
    kind: 'compared',
    set: now.decision.set.digest.sha256,
    ...(before !== undefined && was === undefined && { beforeFault: NO_LIST }),
    counts: {
      changed: count('changed'),
      deleted: count('deleted'),
      new: count('new'),
      gone: count('gone'),
      same: count('same'),
    },
    objects: withLines(first, contentsOf(state, now), before && contentsOf(state, before)),
    hasSecrets: is.objects.some(({ id }) => id.startsWith('/Secret/')),
  };
}

function statesOf(now: ListedObjects, before: ListedObjects | undefined): readonly ObjectDiff[] {
  const earlier = new Map(before?.objects.map(({ id, digest }) => [id, digest.sha256]));
  const named = new Set([...now.objects.map(({ id }) => id), ...(now.deletes ?? [])]);
  return [
    ...now.objects.map(({ id, digest: { sha256: digest } }): ObjectDiff => {
      const digestBefore = earlier.get(id);
      const state = digestBefore === undefined ? 'new' : digestBefore === digest ? 'same' : 'changed';
      return { id, state, digest, digestBefore };
    }),
    ...(now.deletes ?? []).map((id): ObjectDiff => ({ id, state: 'deleted' })),
    ...[...earlier.keys()].filter((id) => !named.has(id)).map((id): ObjectDiff => ({ id, state: 'gone' })),
  ];
}

function withLines(
  objects: readonly ObjectDiff[],
  now: Contents,
  before: Contents | undefined,
): ObjectDiff[] {
  let room: number = LIMITS.lines;
  return objects.map((object) => {
    const { id, state, digest, digestBefore } = object;
    if (digest === undefined || state === 'same') return object;
    if (room <= 0) return { ...object, lacks: 'room' };
    const is = now(id, digest);
    if (is === undefined) return { ...object, lacks: 'content' };
    const was = digestBefore === undefined ? [] : before?.(id, digestBefore);
    const lines = was ? changedLines(was, is) : is.map(({ text }): DiffLine => ({ kind: 'same', text }));
    room -= Math.min(lines.length, LIMITS.linesOfObject);
    return { ...object, ...bounded(lines), ...(was === undefined && { lacks: 'earlier' }) };
  });
}

/** The first lines of one object, and the number of the others. */
export const bounded = (lines: readonly DiffLine[]): Pick<ObjectDiff, 'lines' | 'moreLines'> => ({
  lines: lines.slice(0, LIMITS.linesOfObject),
  moreLines: Math.max(0, lines.length - LIMITS.linesOfObject),
});
