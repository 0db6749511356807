// SPDX-License-Identifier: Apache-2.0
// `GET /v1/records`: lists the indexed fields of the ledger's records, the newest first, as JSON or CSV.

import { type Column, tableOf } from '../../reports/html/parts/index.ts';
import {
  choiceIn,
  digestIn,
  type IndexedRecord,
  narrowed,
  numberIn,
  type RecordFilter,
  type Reply,
  refuseUnknown,
  type Site,
  textIn,
  timeIn,
  type Visit,
  withQuery,
} from '../site/index.ts';
import { requireCurrent } from './current.ts';

export const RECORDS_PATH = '/v1/records';

const TEXTS = ['id', 'application', 'project', 'group', 'team', 'requester', 'rule'] as const;
const PARAMETERS: readonly string[] = [
  ...TEXTS,
  ...'environment kind phase verdict set digest from to limit before format'.split(' '),
];

/** The fields of a record in the response. New columns of the index stay out of the API until they are added here. */
const FIELDS = [
  ...(['entry', 'time', 'kind', 'id', 'phase', 'verdict', 'basis', 'environment', 'application'] as const),
  ...([
    'project',
    'group',
    'team',
    'requester',
    'set',
    'object',
    'objects',
    'failed',
    'warned',
    'waived',
  ] as const),
  ...(['predicateType', 'digest'] as const),
];

const listedOf = (record: IndexedRecord) => ({
  ...record,
  verdict: record.isPending ? 'pending' : record.verdict,
});
type LedgerListRow = ReturnType<typeof listedOf>;

const COLUMNS: readonly Column<LedgerListRow>[] = FIELDS.map((name) => ({
  name,
  cell: ({ [name]: value }) => (typeof value === 'object' ? value.join(' ') : value),
}));

export async function listRecords(site: Pick<Site, 'records'>, visit: Visit): Promise<Reply> {
  const { query, wantsCsv } = visit;
  const filter = filterOf(visit);
  const page = {
    limit: numberIn(query, 'limit', { least: 1, most: 500 }) ?? 50,
    before: numberIn(query, 'before'),
  };
  await requireCurrent(site);
  const { records, next } = site.records.list(filter, page);
  const listed = records.map(listedOf);
  if (wantsCsv) {
    const link =
      next === undefined
        ? {}
        : { next: withQuery(RECORDS_PATH, { ...Object.fromEntries(query), before: next, format: 'csv' }) };
    return { kind: 'csv', name: 'records.csv', table: tableOf('Records', COLUMNS, listed), ...link };
  }
  const values = listed.map((record) => Object.fromEntries(FIELDS.map((name) => [name, record[name]])));
  return { kind: 'json', value: { records: values, next } };
}

function filterOf({ query, visitor }: Visit): RecordFilter {
  refuseUnknown(query, PARAMETERS);
  return {
    ...Object.fromEntries(TEXTS.map((name) => [name, textIn(query, name)])),
    scope: narrowed(visitor.scope, textIn(query, 'environment')),
    kind: choiceIn(query, 'kind', ['decision', 'applied', 'delivery-event', 'drift', 'comparison', 'other']),
    phase: choiceIn(query, 'phase', ['check', 'admission', 'audit']),
    verdict: choiceIn(query, 'verdict', ['allow', 'deny', 'pending', 'error']),
    set: digestIn(query, 'set'),
    digest: digestIn(query, 'digest'),
    from: timeIn(query, 'from', 'start'),
    to: timeIn(query, 'to', 'end'),
  };
}
