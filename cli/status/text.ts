// SPDX-License-Identifier: Apache-2.0
// The text output of `countersign status`.
import { durationText, plural } from '../../reports/html/parts/index.ts';
import type {
  EnvironmentState,
  OpenException,
  OverviewWithOrganisation,
  OwnerRow,
} from '../../reports/summary/summary.ts';
import {
  approversText,
  namesText,
  needsText,
  outlookText,
  renewalsText,
  rulesText,
} from '../../reports/summary/words.ts';
import { DIM, GREEN, type Paint, RED, YELLOW } from '../output/text/paint.ts';
import { type Block, blocksText, type Entry, someOf } from './blocks.ts';
import { driftEntries, gapEntries } from './drift.ts';
import { freezeBlocks, wayBlocks } from './process.ts';

const COLOURS = { good: GREEN, waiting: YELLOW, warning: YELLOW, failing: RED, unknown: DIM } as const;
const [MOST_BUSY, MOST_RUNNING, MOST_ATTENTION] = [5, 12, 15];
/** With more environments, the text is shortened. Without ways, the blocks of the environments are all that shows what runs. */
const MOST_ENVIRONMENTS = { withWays: 20, without: 256 } as const;

/** @param hasServer whether the Project names a server, to which `deploy` sends changes */
export function statusText(summary: OverviewWithOrganisation, paint: Paint, hasServer: boolean): string {
  const { headline, attention, environments, ways, health } = summary;
  const isLarge = environments.length > MOST_ENVIRONMENTS[ways === undefined ? 'without' : 'withWays'];
  const blocks: readonly Block[] = [
    [
      headline,
      [
        ...someOf(
          attention,
          ({ state, text }) => [[state, text, COLOURS[state]]],
          isLarge ? MOST_ATTENTION : Infinity,
        ),
        ...firstSteps(summary, hasServer),
      ],
    ],
    ...wayBlocks(summary),
    ...freezeBlocks(summary),
    ...environmentBlocks(summary, isLarge),
    ...denialsOf(summary),
    ...exceptionsOf(summary),
    [
      'Health',
      health.checks.flatMap(({ part, state, text, next }): readonly Entry[] => [
        [state, `${part}: ${text}`, COLOURS[state]],
        ...(next === undefined ? [] : [['', `next: ${next}`] as const]),
      ]),
    ],
  ];
  return blocksText(blocks, paint);
}

/** Commands to get started with. Empty once there are decisions, or if the overview is incomplete. */
function firstSteps(
  { hasDecisions, incomplete, environments }: OverviewWithOrganisation,
  hasServer: boolean,
): readonly Entry[] {
  if (hasDecisions || incomplete.length > 0) return [];
  if (hasServer) return [['deploy', 'countersign deploy PATH…']];
  const record: Entry = ['record', 'countersign check . --env NAME --record record.json --key KEY'];
  if (environments.length > 0) return [record];
  return [
    ['set up', 'countersign init'],
    record,
    ['elsewhere', 'go to the folder of countersign.yaml, or add --project FILE or --state DIR'],
    ['example', 'countersign demo'],
  ];
}

/** A row for each of the first few items. */
const rowsOf = <Item>(items: readonly Item[], entry: (item: Item) => Entry): readonly Entry[] =>
  someOf(items, (item) => [entry(item)]);

/** One block for each environment. Of very many, only some in which something waits or is wrong get one, the last environments first. */
function environmentBlocks(summary: OverviewWithOrganisation, isLarge: boolean): readonly Block[] {
  const { environments } = summary;
  const blockOf = (one: EnvironmentState): Block => [one.name, environmentEntries(one, summary)];
  if (!isLarge) return environments.map(blockOf);
  const busy = environments.filter(
    ({ changes, drift }) =>
      changes === undefined ||
      drift?.state === 'differs' ||
      [changes.waiting, changes.blocked ?? [], changes.unapplied ?? []].some((list) => list.length > 0),
  );
  const shown = busy.toReversed().slice(0, MOST_BUSY);
  const others = busy
    .slice(0, -MOST_BUSY)
    .toReversed()
    .map(({ name }) => name);
  return [
    ...shown.map(blockOf),
    [
      `${environments.length - shown.length} ${shown.length === 0 ? '' : 'more '}environments`,
      [
        ...(others.length === 0
          ? []
          : [['open', `something waits or is wrong in ${namesText(others, 'and')}`, YELLOW] as const]),
        ['details', 'countersign status --env NAME, or --format json for all'],
      ],
    ],
  ];
}

const between = (earlier: string, later: string): string =>
  durationText(Date.parse(later) - Date.parse(earlier));

/** The rows of one environment. `unapplied` changes are allowed but not applied yet, and `drift` compares with the cluster. */
function environmentEntries(
  { changes, drift, denied }: EnvironmentState,
  { time, incomplete }: OverviewWithOrganisation,
): readonly Entry[] {
  // An empty list is reported as "nothing" only if the overview is complete.
  const none = (text: string): string => (changes === undefined || incomplete.length > 0 ? 'unknown' : text);
  const { lastApproved: last, running = [], waiting = [], blocked = [], unapplied = [] } = changes ?? {};
  const names = running
    .slice(0, MOST_RUNNING)
    .map(({ name, stage }) => (stage === 'admitted' ? `${name} (admitted, not confirmed)` : name));
  const more = running.length > names.length ? ` and ${running.length - names.length} more` : '';
  const waits = rowsOf(waiting, (change) => [
    'waits',
    `${change.name} has waited ${between(change.since, time)} for ${needsText(change)}${outlookText(change)}`,
    YELLOW,
  ]);
  return [
    [
      'approved',
      last === undefined
        ? none(
            running.length === 0 ? 'nothing yet' : 'not in this ledger; status --at TIME names the approvers',
          )
        : `${last.name}, by ${approversText(last) || 'the rules'}, ${between(last.time, time)} ago${last.stage === 'rolled-back' ? '; it was rolled back' : ''}`,
    ],
    ...(waits.length > 0 ? waits : [['waits', none('nothing')] as const]),
    ...rowsOf(blocked, ({ name, note }) => ['blocked', `${name}: ${note}`, YELLOW]),
    ...rowsOf(unapplied, ({ name, note }) => ['released', `${name}: ${note}`, YELLOW]),
    ['runs', `${names.join(', ')}${more}` || none('no checked change is known to run')],
    ['denied', denied === 0 ? none('nothing in 7 days') : `${denied} in 7 days`],
    ...(drift?.clusters === undefined
      ? []
      : [...driftEntries(drift, drift.clusters), ...gapEntries(drift.gaps ?? [])]),
    ...(drift === undefined || drift.clusters !== undefined ? [] : [['cluster', drift.text] as const]),
  ];
}

/** The trend of denials, headed by its one-line summary (`finding`), and then the projects, or else the teams, with the most denials. */
function denialsOf({ hasDecisions, trend, organisation }: OverviewWithOrganisation): readonly Block[] {
  if (!hasDecisions) return [];
  const { unit, periods, finding, text } = trend;
  const denying = (rows: readonly OwnerRow[]) =>
    rows.filter(({ name, denied }) => name !== undefined && denied > 0);
  const [label, owners] =
    denying(organisation.projects).length > 0
      ? (['project', organisation.projects] as const)
      : (['team', organisation.teams] as const);
  const most = rowsOf(denying(owners), ({ name, denied, rule }) => [
    label,
    `${name}: ${plural(denied, 'denial')}${rule === undefined ? '' : `, ${rule.denied} by ${rule.id}`}`,
  ]);
  const series = (column: 'denied' | 'waived'): Entry => [
    column,
    periods.map((one) => one[column]).join(' '),
  ];
  return [
    [
      finding,
      [
        ['trend', text],
        [`by ${unit}`, `from ${periods[0]?.from} to today`],
        series('denied'),
        series('waived'),
      ],
    ],
    ...(most.length === 0 ? [] : [[`Most denials since ${organisation.from}`, most] as const]),
  ];
}

/** One block with the waivers, exemptions and break-glass uses that have not ended; empty if there are none. */
function exceptionsOf({ exceptions, time }: OverviewWithOrganisation): readonly Block[] {
  const entry = (exception: OpenException): Entry => {
    const { kind, covers, environments, since, until, renewals } = exception;
    const facts = [
      ...(since === undefined ? [] : [`open for ${between(since, time)}`]),
      ...(renewals === 0 ? [] : [`renewed ${renewalsText(renewals)}`]),
      `ends in ${between(time, until)}`,
    ];
    const place = [covers, environments.join(', ')].filter((part) => part !== '').join('; in ');
    return [
      kind === 'break-glass' ? 'emergency' : kind,
      `${rulesText(exception)} (${place}): ${facts.join(', ')}`,
    ];
  };
  return exceptions.length === 0
    ? []
    : [[plural(exceptions.length, 'open exception'), rowsOf(exceptions, entry)]];
}
