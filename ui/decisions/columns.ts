// SPDX-License-Identifier: Apache-2.0
// The table of decisions in the web UI, with one set of columns for HTML and one for CSV.
import { isApprovalRule } from '../../engine/approvals/index.ts';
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
} from '../../reports/html/parts/index.ts';
import { objectLabel } from '../diff/index.ts';
import { ADDRESSES, type IndexedRecord } from '../site/index.ts';

const MOST_RULES = 3;
const PHASES: Readonly<Record<string, string>> = { check: 'check', admission: 'admission', audit: 'scan' };

/** The result of verifying a record, and its revision. The index has neither. */
export interface RowVerification {
  readonly holds: boolean;
  readonly revision?: string | undefined;
}

type VerificationOf = (record: IndexedRecord) => RowVerification | undefined;

/**
 * The icon and the words of a verdict. The phase `audit` is a scan, which blocks nothing. An allow is shown only if its record verifies.
 */
function verdictOf(record: IndexedRecord, verificationOf: VerificationOf): readonly [Mark, string] {
  const { verdict, isPending, failed, waived, phase } = record;
  if (isPending) return ['waits', failed.every(isApprovalRule) ? 'lacked approvals' : 'had to wait'];
  if (verdict === 'deny') return phase === 'audit' ? ['warn', 'failures'] : ['deny', 'denied'];
  if (verdict !== 'allow') return ['error', 'error'];
  if (verificationOf(record)?.holds !== true) return ['error', 'not verified'];
  if (phase === 'audit') return ['allow', 'no failure'];
  return waived.length > 0 ? ['waived', 'by exception'] : ['allow', 'allowed'];
}

/** A short name for a requester. A job without a person is recorded by the issuer and subject of its token. */
export function requesterLabel(id: string): string {
  const [, repository] = /^https?:\S+ (?:project_path|repo):([^:]+)/.exec(id) ?? [];
  return repository === undefined
    ? id.replace(/^system:serviceaccount:/, 'service account ')
    : `a job of ${repository}`;
}

/** The link to a decision: the application of a check or else the first object, then the revision. A commit hash is cut to 7 digits. */
function subjectCell(
  { id = '', application, object, objects = 1, phase = '', project }: IndexedRecord,
  revision: string | undefined,
): Cell {
  const first = object === undefined ? 'No object' : objectLabel(object);
  const name = (phase === 'check' ? application : undefined) ?? first;
  const notes = [
    PHASES[phase] ?? phase,
    ...(objects > 1 ? [plural(objects, 'object')] : []),
    ...(project === undefined || project === name ? [] : [project]),
  ];
  return {
    text: name,
    shown: html`<a href="${ADDRESSES.decision(id)}">${name}${revision && ` ${revision.replace(/^([0-9a-f]{7})[0-9a-f]{33,}$/, '$1')}`}</a><small>${notes.join(' · ')}</small>`,
  };
}

/** The rules that block, or else the waived ones, or else those that warn. A rule about approvals is listed only if it alone blocks. */
function rulesPart({ failed, warned, waived, isPending }: IndexedRecord): Part {
  const blocking = failed.filter((rule) => !isApprovalRule(rule) || (!isPending && failed.length === 1));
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

const columnsOf = (verificationOf: VerificationOf): readonly Column<IndexedRecord>[] => [
  { name: 'Decision', cell: (record) => subjectCell(record, verificationOf(record)?.revision), only: 'page' },
  page('Verdict', (record) => mark(...verdictOf(record, verificationOf))),
  page(
    'Environment',
    ({ environment }) => environment && html`<span class="decision-place">${environment}</span>`,
  ),
  page('Rules', rulesPart),
  page(
    'Requested by',
    ({ requester }) => requester && html`<span class="decision-asker">${requesterLabel(requester)}</span>`,
  ),
  page('Time', ({ time }) => (time === undefined ? undefined : timePart(time))),
  ...(['id', 'entry', 'time', 'phase'] as const).map((name) => csv(name, (record) => record[name])),
  csv('claimed verdict', ({ verdict, isPending }) => (isPending ? 'pending' : verdict)),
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

/** The CSV form has only the verdict that each record claims, so it needs no `verificationOf`. */
export const decisionsTable = (
  records: readonly IndexedRecord[],
  verificationOf: VerificationOf = () => undefined,
): Table => tableOf('Decisions', columnsOf(verificationOf), records);
