// SPDX-License-Identifier: Apache-2.0
// Converts between the fields of an indexed record and its row in the table `record` of the web UI's index.
import type { SQLInputValue, SQLOutputValue } from 'node:sqlite';
import { textAt, textsAt } from '../../base/json/fields.ts';
import { parseJson } from '../../base/json/parse.ts';
import type { IndexedRecord } from '../site/index.ts';
import { field, parseVerdict, type RecordColumns } from './columns.ts';

export type StoredRow = Record<string, SQLOutputValue>;

const KINDS = ['decision', 'applied', 'delivery-event', 'drift', 'comparison'] as const;

/** The time of a record in milliseconds; undefined if it states none. */
export function millisecondsOf({ time }: IndexedRecord): number | undefined {
  const milliseconds = Date.parse(time ?? '');
  return Number.isNaN(milliseconds) ? undefined : milliseconds;
}

/** The values of a row, in the order of the table. */
export function rowValuesOf({ record, otherSets, exceptions }: RecordColumns): readonly SQLInputValue[] {
  const { failed, warned, waived } = record;
  const hasLists = failed.length + warned.length + waived.length + otherSets.length > 0;
  return [
    record.entry,
    record.digest,
    record.predicateType,
    record.kind,
    record.id,
    record.time,
    millisecondsOf(record),
    record.phase,
    record.isPending ? 'pending' : record.verdict,
    record.basis,
    record.environment,
    record.application,
    record.project,
    record.group,
    record.team,
    record.requester,
    record.set,
    record.approval,
    record.previous?.digest,
    record.previous?.relation,
    record.object,
    record.objects,
    hasLists ? JSON.stringify({ failed, warned, waived, otherSets, exceptions }) : undefined,
  ].map((value) => value ?? null);
}

export function columnsIn(row: StoredRow): RecordColumns {
  const text = (column: string): string | undefined => textAt(row[column]);
  const lists: unknown = parseJson(text('lists') ?? '{}');
  const [digest, relation, objects] = [text('previous'), text('relation'), row['objects']];
  const isPending = row['outcome'] === 'pending';
  const record: IndexedRecord = {
    entry: Number(row['entry']),
    digest: text('digest') ?? '',
    predicateType: text('type') ?? '',
    kind: KINDS.find((kind) => kind === row['kind']) ?? 'other',
    ...field('id', text('id')),
    ...field('time', text('time')),
    ...field('phase', text('phase')),
    ...field('verdict', isPending ? 'deny' : parseVerdict(row['outcome'])),
    ...field('basis', text('basis')),
    ...field('environment', text('environment')),
    ...field('application', text('application')),
    ...field('project', text('project')),
    ...field('group', text('repository_group')),
    ...field('team', text('team')),
    ...field('requester', text('requester')),
    ...field('set', text('set_digest')),
    ...field('approval', text('approval')),
    ...field('previous', digest === undefined || relation === undefined ? undefined : { digest, relation }),
    ...field('object', text('object')),
    ...field('objects', typeof objects === 'number' ? objects : undefined),
    failed: textsAt(lists, 'failed'),
    warned: textsAt(lists, 'warned'),
    waived: textsAt(lists, 'waived'),
    isPending,
  };
  return { record, otherSets: textsAt(lists, 'otherSets'), exceptions: textsAt(lists, 'exceptions') };
}
