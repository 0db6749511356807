// SPDX-License-Identifier: Apache-2.0
// Formats lists of records as a table, JSON lines or CSV, for `records list` and `records export`.

import { csvLine } from '../../base/escape/csv.ts';
import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import { type Summary, summarizeStatement } from '../../engine/record/summary.ts';
import type { RecordRow } from '../ledger/source.ts';

/** One record as it is listed. */
export interface RecordLine extends Summary {
  readonly index: number;
}

export const recordLine = (row: RecordRow): RecordLine => ({
  index: row.number,
  ...summarizeStatement(row.payload),
});

const COLUMNS = [
  'index',
  'time',
  'verdict',
  'environment',
  'actor',
  'phase',
  'rules',
  'subject',
  'id',
  'predicateType',
] as const;

export const LINE_FORMATS = ['text', 'jsonl', 'csv'] as const;
export type LineFormat = (typeof LINE_FORMATS)[number];

/** The records as lines of a format. The first line of CSV names the columns. */
export function formatRecords(lines: readonly RecordLine[], format: LineFormat, isFirst = true): string {
  if (format === 'jsonl') return lines.map((line) => `${jsonText(line)}\n`).join('');
  if (format === 'csv')
    return [
      ...(isFirst ? [COLUMNS] : []),
      ...lines.map((line) => COLUMNS.map((column) => cellOf(line, column))),
    ]
      .map((cells) => `${csvLine(cells)}\r\n`)
      .join('');
  return table(lines);
}

const cellOf = (line: RecordLine, column: (typeof COLUMNS)[number]): string => {
  const value = line[column];
  return Array.isArray(value) ? value.join(' ') : String(value ?? '');
};

/** One line for each record, in columns. The rules stand last, because there may be many. */
function table(lines: readonly RecordLine[]): string {
  const rows = lines.map((line) =>
    [
      String(line.index),
      line.time ?? '-',
      line.verdict ?? kindOf(line),
      line.environment ?? '-',
      line.actor ?? '-',
      line.outcome ?? line.rules.join(' '),
    ].map(oneLine),
  );
  const widths = [0, 1, 2, 3, 4].map((at) => Math.max(0, ...rows.map((row) => row[at]?.length ?? 0)));
  return rows
    .map(
      (row) =>
        `${row
          .map((cell, at) => cell.padEnd(widths[at] ?? 0))
          .join('  ')
          .trimEnd()}\n`,
    )
    .join('');
}

/** A statement without a verdict is listed by the last words of its type: `approval`, `waiver`. */
const kindOf = ({ predicateType }: RecordLine): string =>
  /([^/]+)(?:\/v[^/]*)?$/.exec(predicateType)?.[1] ?? '-';
