// SPDX-License-Identifier: Apache-2.0
// Shows how the version of a change did in earlier environments, and the freezes that it meets.
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { type ProcessRow, processReport } from '../../reports/explain/process.ts';
import {
  capitalised,
  html,
  listed,
  type Mark,
  mark,
  type Part,
  section,
  tableOf,
  tablePart,
  timePart,
} from '../../reports/html/parts/index.ts';
import type { Change, Site } from '../site/index.ts';

const MARKS = { passed: 'allow', waits: 'waits', failed: 'deny', lifted: 'waived' } as const satisfies Record<
  ProcessRow['state'],
  Mark
>;

const result = ({ state, text }: ProcessRow) => ({
  text,
  shown: html`${mark(MARKS[state], capitalised(state))}<small>${text}</small>`,
});

const interval = ({ from, until }: ProcessRow) => ({
  text: '',
  shown: [from && timePart(from), from && until && ' to ', until && timePart(until)],
});

/** The names of a table, and of its first and last column. */
const TABLES = {
  soak: ['Soaks', 'Image', 'Interval'],
  metric: ['Metrics', 'Metric', 'Measured for'],
  freeze: ['Freezes', 'Freeze', 'Interval'],
} as const;

function table(kind: ProcessRow['kind'], all: readonly ProcessRow[]): Part {
  const rows = all.filter((row) => row.kind === kind);
  const [label, first, last] = TABLES[kind];
  const columns = [
    { name: first, cell: ({ subject }: ProcessRow) => subject },
    ...(kind === 'freeze' ? [] : [{ name: 'In', cell: ({ environment }: ProcessRow) => environment }]),
    { name: 'Result', cell: result },
    { name: last, cell: interval },
  ];
  return rows.length === 0 ? undefined : tablePart(tableOf(label, columns, rows));
}

export function processSections(
  site: Site,
  { environment: name, stage }: Change,
  { process }: DecisionPredicate,
): Part {
  const environment = site.found()?.project.environments.find((one) => one.name === name) ?? { name };
  const isOpen = ['waiting', 'approved', 'released'].includes(stage);
  const { rows, notes } = processReport(process, environment, isOpen ? site.host.now() : undefined);
  const promoted = [
    table('soak', rows),
    table('metric', rows),
    ...notes.map((note) => html`<p class="quiet">${capitalised(note)}.</p>`),
  ].filter((part) => part !== undefined);
  const freezes = table('freeze', rows);
  return [
    promoted.length === 0
      ? undefined
      : section(
          html`How it did in ${listed(process?.promotion?.from ?? [])}`,
          'Each new image must have run there without a break.',
          html`<div class="stack review-process">${promoted}</div>`,
        ),
    freezes && section('Freezes', 'No change starts during a freeze, unless it is lifted.', freezes),
  ];
}
