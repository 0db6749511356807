// SPDX-License-Identifier: Apache-2.0
// The table of decisions, for a page and for CSV.
import { isApprovalRule } from '../../engine/people/index.ts';
import {
  type Cell,
  type Column,
  html,
  type Mark,
  mark,
  type Part,
  plural,
  type Table,
  tableOf,
  timePart,
} from '../../pages/parts/index.ts';
import { objectLabel } from '../diff/index.ts';
import { ADDRESSES, type IndexedRecord } from '../site/index.ts';

const MOST_RULES = 3;
const PHASES: Readonly<Record<string, string>> = { check: 'check', admission: 'admission', audit: 'scan' };

function verdictOf({ verdict, isPending, waived, phase }: IndexedRecord): readonly [Mark, string] {
  if (isPending) return ['waits', 'lacked approvals'];
  if (verdict === 'deny') return phase === 'audit' ? ['warn', 'failures'] : ['deny', 'denied'];
  if (verdict !== 'allow') return ['error', 'no answer'];
  if (phase === 'audit') return ['allow', 'no failure'];
  return waived.length > 0 ? ['waived', 'by exception'] : ['allow', 'allowed'];
}

function subjectCell({
  id = '',
  application,
  object,
  objects = 1,
  phase = '',
  project,
}: IndexedRecord): Cell {
  const first = object === undefined ? 'No object' : objectLabel(object);
  const name = (phase === 'check' ? application : undefined) ?? first;
  const notes = [
    PHASES[phase] ?? phase,
    ...(objects > 1 ? [plural(objects, 'object')] : []),
    ...(project === undefined || project === name ? [] : [project]),
  ];
  return {
    text: name,
    shown: html`<a href="${ADDRESSES.decision(id)}">${name}</a><small>${notes.join(' · ')}</small>`,
  };
}

function rulesPart({ failed, warned, waived, isPending }: IndexedRecord): Part {
  const blocking = failed.filter((rule) => !isPending && (!isApprovalRule(rule) || failed.length === 1));
  const [rules, note] =
    blocking.length > 0 ? [blocking, ''] : waived.length > 0 ? [waived, 'waived: '] : [warned, 'warned: '];
  if (rules.length === 0) return undefined;
  const links = rules
    .slice(0, MOST_RULES)
    .map((rule, index) => html`${index === 0 ? '' : ', '}<a href="${ADDRESSES.rule(rule)}">${rule}</a>`);
  return [note, links, rules.length > MOST_RULES ? ` and ${rules.length - MOST_RULES} more` : undefined];
}

const csv = (name: string, cell: Column<IndexedRecord>['cell']): Column<IndexedRecord> => ({
  name,
  cell,
  only: 'csv',
});
const page = (name: string, shown: (record: IndexedRecord) => Part): Column<IndexedRecord> => ({
  name,
  cell: (record) => ({ text: '', shown: shown(record) }),
  only: 'page',
});

const COLUMNS: readonly Column<IndexedRecord>[] = [
  { name: 'Decision', cell: subjectCell, only: 'page' },
  page('Recorded as', (record) => mark(...verdictOf(record))),
  page('Environment', ({ environment }) => environment),
  page('Rules', rulesPart),
  page('Asked by', ({ requester }) => requester),
  page('Time', ({ time }) => (time === undefined ? undefined : timePart(time))),
  ...(['id', 'entry', 'time', 'phase'] as const).map((name) => csv(name, (record) => record[name])),
  csv('recorded verdict', ({ verdict, isPending }) => (isPending ? 'pending' : verdict)),
  ...(
    [
      'environment',
      'application',
      'project',
      'group',
      'team',
      'requester',
      'set',
      'object',
      'objects',
    ] as const
  ).map((name) => csv(name, (record) => record[name])),
  ...(['failed', 'warned', 'waived'] as const).map((name) => csv(name, (record) => record[name].join(' '))),
];

export const decisionsTable = (records: readonly IndexedRecord[]): Table =>
  tableOf('Decisions', COLUMNS, records);
