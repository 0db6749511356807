// SPDX-License-Identifier: Apache-2.0
// The drift of a protected environment according to the webhook's signed statements, for `status`, `audit` and the web UI. Silence is
// never "no drift": that needs a comparison of everything, by a server that still writes to the ledger.
import { firstFew, plural } from '../../base/text.ts';
import { HOUR_MS } from '../../base/units.ts';
import type { GapResult } from '../../engine/delivery/drift/after_gap.ts';
import type { Comparison, Drift, UnreadableResource } from '../../engine/delivery/drift/predicates.ts';
import { uncomparedText, unreadableText } from '../../engine/delivery/drift/words.ts';
import type { TimelineScope } from '../../engine/delivery/timeline/statements.ts';
import { openDrift, type Timeline } from '../../engine/delivery/timeline/timeline.ts';

/** A webhook writes a snapshot every 6 hours, so each cluster that is alive has written within this time. */
export const ALIVE_MS = 7 * HOUR_MS;
const MOST_OBJECTS = 500;

export interface DriftState {
  readonly state: Comparison['result'];
  /** The state in a sentence. */
  readonly text: string;
}

/** The drift in one cluster. */
export interface ClusterDrift extends DriftState {
  readonly cluster: TimelineScope['cluster'];
  /** Why there may be drift besides `objects`. Absent if the list is whole. */
  readonly unknown?: string;
  /** When the server last compared everything. It has watched the objects since. */
  readonly comparedAt?: string;
  /** The time of the server's latest statement. A server that has stopped since then reports no later drift. */
  readonly asOf?: string;
  /** The number of objects that have drifted. `objects` has at most 500 of them. */
  readonly count: number;
  readonly objects: readonly Drift[];
  readonly unreadable: readonly UnreadableResource[];
}

/** A coverage gap of one environment. `result` and `afterwards` say what the server found when it then compared everything. */
export interface GapState {
  readonly from: string;
  readonly to?: string;
  readonly text: string;
  readonly result: GapResult['result'];
  readonly afterwards: string;
}

/** The webhook's signed account of one environment in one cluster. */
export interface ClusterTimeline {
  readonly cluster: TimelineScope['cluster'];
  readonly timeline: Timeline;
  /** The time of the server's latest statement. */
  readonly heardAt: string;
  /** Set if the cluster's server now runs without a connection to it. */
  readonly isDisconnected?: boolean;
}

function whyUnknown(
  { cluster, timeline, heardAt, isDisconnected }: ClusterTimeline,
  nowMs: number,
): string | undefined {
  const comparison = timeline.compared?.comparison;
  if (isDisconnected === true || (comparison === undefined && cluster.uid === undefined))
    return 'the server has no connection to the cluster';
  if (comparison === undefined) return 'the server has never compared the cluster';
  if (nowMs - Date.parse(heardAt) > ALIVE_MS) return `the server has signed nothing since ${heardAt}`;
  const { uncompared = 0, unreadable } = comparison.counts;
  if (uncompared > 0 && unreadable === 0) return uncomparedText(uncompared);
  if (comparison.result !== 'unknown' && unreadable === 0) return undefined;
  return `the server cannot read ${firstFew(comparison.unreadable.map(unreadableText), 3) || 'some resources'}`;
}

const differing = (count: number): string =>
  `${plural(count, 'object')} ${count === 1 ? 'differs' : 'differ'} from what is approved`;

/** The drift of one cluster at a time. */
export function clusterDriftOf(signed: ClusterTimeline, nowMs: number): ClusterDrift {
  const { cluster, timeline } = signed;
  const [open, unknown, comparedAt] = [
    openDrift(timeline),
    whyUnknown(signed, nowMs),
    timeline.compared?.time,
  ];
  const facts = {
    cluster,
    ...(unknown === undefined ? {} : { unknown }),
    ...(comparedAt === undefined ? {} : { comparedAt }),
    asOf: signed.heardAt,
    count: open.length,
    objects: open.slice(0, MOST_OBJECTS),
    unreadable: timeline.compared?.comparison.unreadable ?? [],
  };
  const more = unknown === undefined ? '' : `, and more may: ${unknown}`;
  if (open.length > 0)
    return { state: 'differs', text: `Drift: ${differing(open.length)}${more}.`, ...facts };
  if (unknown !== undefined)
    return { state: 'unknown', text: `Drift: unknown, because ${unknown}.`, ...facts };
  return {
    state: 'same',
    text: `Drift: none as of ${signed.heardAt}, when the server last signed a statement. It last compared everything at ${comparedAt}.`,
    ...facts,
  };
}

/** The worst state among the clusters of an environment. */
export function worstDriftOf(clusters: readonly ClusterDrift[]): DriftState {
  const [worst] = (['differs', 'unknown', 'same'] as const).flatMap((state) =>
    clusters.filter((one) => one.state === state),
  );
  if (worst === undefined)
    return {
      state: 'unknown',
      text: 'Drift: unknown, because no key of the webhook has signed a statement about this environment.',
    };
  if (clusters.length === 1) return { state: worst.state, text: worst.text };
  const names = clusters
    .filter(({ state }) => state === worst.state)
    .map(({ cluster }) => clusterName(cluster));
  const count = clusters.reduce((sum, one) => sum + one.count, 0);
  const text = worst.state === 'differs' ? `Drift: ${differing(count)}.` : worst.text;
  return { state: worst.state, text: `${text} This is about ${firstFew(names, 3)}.` };
}

export const clusterName = ({ name }: ClusterDrift['cluster']): string => name ?? 'a cluster without a name';

export const gapStateText = ({ text, afterwards }: GapState): string => `${text}; afterwards: ${afterwards}`;
