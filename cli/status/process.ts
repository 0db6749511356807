// SPDX-License-Identifier: Apache-2.0
// The blocks of `countersign status` about the deployment process: the way of each application, and the freezes.
import { plural } from '../../base/text.ts';
import {
  minuteText,
  sharedFreezes,
  soakText,
  splitName,
  urgencyOf,
  type Way,
  wayName,
  withinTeam,
} from '../../reports/summary/process.ts';
import type { Overview } from '../../reports/summary/summary.ts';
import { namesText } from '../../reports/summary/words.ts';
import { DIM, GREEN, RED, YELLOW } from '../output/text/paint.ts';
import { type Block, type Entry, someOf } from './blocks.ts';

const MOST_WAYS = 15;

/** One block with a row for each application, and below it the versions that come next. Those with such a version come first. */
export function wayBlocks({ ways = [], time }: Overview): readonly Block[] {
  const urgency = ({ steps }: Way): number => Math.max(...steps.map(({ next }) => urgencyOf(next)));
  const sorted = ways.toSorted((a, b) => urgency(b) - urgency(a));
  const entries = someOf(sorted, (way) => wayEntries(way, new Date(time)), MOST_WAYS);
  return ways.length === 0 ? [] : [[`The way of ${plural(ways.length, 'application')}`, entries]];
}

function wayEntries({ team, application, steps }: Way, now: Date): readonly Entry[] {
  const places = steps.map(({ environment, cluster, runs }) => {
    const version =
      runs === undefined ? (cluster === undefined ? 'none' : 'unknown') : splitName(runs.name)[1];
    return `${withinTeam(environment, team)} ${version}${cluster === undefined ? '' : ` (cluster ${cluster})`}`;
  });
  const coming = steps.flatMap(({ environment, next }): readonly Entry[] =>
    next === undefined
      ? []
      : [
          [
            '  next',
            `for ${withinTeam(environment, team)}: ${splitName(next.name)[1]} ${soakText(next, now, team)}`,
            next.soak === 'finished' ? GREEN : next.soak === 'running' ? YELLOW : RED,
          ],
        ],
  );
  return [['way', `${wayName(team, application)}: ${places.join(' > ')}`], ...coming];
}

/** One block with the freezes in force and the next ones; empty if there are none. */
export function freezeBlocks({ environments }: Overview): readonly Block[] {
  const entries = someOf(
    sharedFreezes(environments),
    ({ isCurrent, reason, start, end, environments: names }) => [
      [
        isCurrent ? 'frozen' : 'next',
        `${namesText(names, 'and')}: ${reason}, ${isCurrent ? 'since' : 'from'} ${minuteText(start)} ${end === undefined ? 'without an end' : `until ${minuteText(end)}`}`,
        isCurrent ? YELLOW : DIM,
      ],
    ],
  );
  return entries.length === 0 ? [] : [['Freezes', entries]];
}
