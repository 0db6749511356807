// SPDX-License-Identifier: Apache-2.0
// Computes the diff between two recorded sets of objects, which an approver reads in the web UI. The digests in the records decide which
// objects are new, changed or gone; the stored contents only add the lines.

import type { ListedObjects } from '../../engine/record/listing.ts';
import type { DiffLine } from '../../reports/html/parts/index.ts';
import {
  countKinds,
  countStates,
  inReviewOrder,
  type KindCount,
  kindOf,
  type ObjectState,
} from '../../reports/html/report/kinds.ts';
import { changedLines } from '../../reports/html/yaml/index.ts';
import { listedIn } from '../changes/listing.ts';
import { type ObjectLines, openObjectLines, type Side } from './contents.ts';
import { type DiffView, LISTS, type ListName } from './view.ts';

export interface ObjectDiff {
  readonly id: string;
  readonly state: ObjectState;
  readonly digest?: string | undefined;
  readonly digestBefore?: string | undefined;
  readonly lines?: readonly DiffLine[];
  /** The number of further lines that are not shown. */
  readonly moreLines?: number;
  /** `content`: only the digest is known. `earlier`: the lines are the whole new object, because the old one is unknown. */
  readonly lacks?: 'content' | 'earlier';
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
      /** All kinds of the set, in the order of review. */
      readonly kinds: readonly KindCount[];
      readonly view: DiffView;
      /** The objects of the view, in the order of review. */
      readonly objects: readonly ObjectDiff[];
      /** The objects that did not fit on this page, counted by list: `lines` (new and changed), `deleted`, `gone` and `same`. */
      readonly further: ReadonlyMap<ListName, number>;
      readonly hasSecrets: boolean;
      /** Set for a set of version 2, which lets go of no object that it only leaves out. */
      readonly keepsGone?: true;
    };

export interface DiffRequest {
  /** The state folder. */
  readonly state: string;
  readonly now: Side;
  readonly before?: Side | undefined;
  /** The part of a large diff to show: one Kubernetes kind, one list or one object, from an offset. */
  readonly view?: DiffView;
}

/** The most that one page shows. */
const DIFF_LIMITS = { objectsOfList: 200, linesOfObject: 1000, lines: 5000 } as const;

const NO_LIST = 'the list of its objects is not in the state folder of this server';

/** Compares the set `now` with `before`, sorts the objects into four lists, and returns the part of each that `view` selects. */
export function compareSets({ state, now, before, view = {} }: DiffRequest): Diff {
  const [is, was] = [
    listedIn(now.decision, state, now.listing),
    before && listedIn(before.decision, state, before.listing),
  ];
  if (is === undefined) return { kind: 'unknown', why: NO_LIST };
  const all = inReviewOrder(statesOf(is, was));
  const [contents, earlier] = [openObjectLines(state, now), before && openObjectLines(state, before)];
  const lists = LISTS.map((list) => {
    const rest = objectsIn(all, list, view);
    const first = rest.slice(0, DIFF_LIMITS.objectsOfList);
    const shown = list === 'lines' ? withLines(first, contents, earlier, view) : first;
    return { list, shown, further: rest.length - shown.length };
  });
  return {
    kind: 'compared',
    set: now.decision.set.digest.sha256,
    ...(before !== undefined && was === undefined && { beforeFault: NO_LIST }),
    counts: countStates(all),
    kinds: countKinds(all),
    view,
    objects: lists.flatMap(({ shown }) => shown),
    further: new Map(lists.map(({ list, further }) => [list, further])),
    ...(is.heading && { keepsGone: true }),
    hasSecrets: is.objects.some(({ id }) => id.startsWith('/Secret/')),
  };
}

/** The state of each object. `deleted`: the change asks to delete it. `gone`: only the earlier set has it, and nothing deletes it. */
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

const listOf = (state: ObjectState): ListName => (state === 'new' || state === 'changed' ? 'lines' : state);

/** The objects of one list, from the start of the view to the end of the list. */
function objectsIn(all: readonly ObjectDiff[], name: ListName, view: DiffView): readonly ObjectDiff[] {
  const { kind, list = name, object, from = 0 } = view;
  const listed = list === name ? all.filter(({ state }) => listOf(state) === name) : [];
  if (object !== undefined) return listed.filter(({ id }) => id === object);
  return listed.filter((one) => kind === undefined || kindOf(one) === kind).slice(from);
}

/**
 * Adds the lines to new and changed objects, and leaves out the objects beyond the page's limit of lines. `is` and `was` are the lines of
 * the two versions: undefined if this server has no copy, and `was` is empty for a new object.
 */
function withLines(
  objects: readonly ObjectDiff[],
  now: ObjectLines,
  before: ObjectLines | undefined,
  view: DiffView,
): readonly ObjectDiff[] {
  let room: number = DIFF_LIMITS.lines;
  return objects.flatMap((object): readonly ObjectDiff[] => {
    const { id, digest = '', digestBefore } = object;
    if (room <= 0) return [];
    const is = now(id, digest);
    if (is === undefined) return [{ ...object, lacks: 'content' }];
    const was = digestBefore === undefined ? [] : before?.(id, digestBefore);
    const lines = was ? changedLines(was, is) : is.map(({ text }): DiffLine => ({ kind: 'same', text }));
    room -= Math.min(lines.length, DIFF_LIMITS.linesOfObject);
    const shown =
      view.object === undefined ? bounded(lines) : bounded(lines.slice(view.from), DIFF_LIMITS.lines);
    return [{ ...object, ...shown, ...(was === undefined && { lacks: 'earlier' }) }];
  });
}

/** The first lines of one object, and the number of the others. */
export const bounded = (
  lines: readonly DiffLine[],
  most: number = DIFF_LIMITS.linesOfObject,
): Pick<ObjectDiff, 'lines' | 'moreLines'> => ({
  lines: lines.slice(0, most),
  moreLines: Math.max(0, lines.length - most),
});
