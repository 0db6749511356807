// SPDX-License-Identifier: Apache-2.0
// The rows of `countersign status` about the drift and the coverage gaps of a protected environment.
import { driftText } from '../../engine/delivery/drift/words.ts';
import {
  type ClusterDrift,
  clusterName,
  type DriftState,
  type GapState,
  gapStateText,
} from '../../reports/summary/drift.ts';
import { DIM, GREEN, RED, YELLOW } from '../output/text/paint.ts';
import type { Entry } from './blocks.ts';

const COLOURS = { same: GREEN, differs: RED, unknown: YELLOW } as const;
const MOST_OBJECTS = 20;

/** The state, and then the objects that have drifted. */
export function driftEntries(
  { state, text }: DriftState,
  clusters: readonly ClusterDrift[],
): readonly Entry[] {
  const lines = clusters.flatMap(({ cluster, objects }) =>
    objects.map((one) => `${driftText(one)}${clusters.length === 1 ? '' : `; in ${clusterName(cluster)}`}`),
  );
  const more = clusters.reduce((sum, { count }) => sum + count, 0) - MOST_OBJECTS;
  return [
    ['drift', text.replace(/^Drift: /, ''), COLOURS[state]],
    ...lines.slice(0, MOST_OBJECTS).map((line): Entry => ['', line]),
    ...(more > 0 ? [['', `… and ${more} more; --format json lists up to 500`] as const] : []),
  ];
}

export const gapEntries = (gaps: readonly GapState[]): readonly Entry[] =>
  gaps.map((gap) => ['gap', gapStateText(gap), gap.result === 'same' ? DIM : COLOURS[gap.result]]);
