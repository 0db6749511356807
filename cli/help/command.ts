// SPDX-License-Identifier: Apache-2.0
// Formats `countersign COMMAND --help`.
import { type Command, type Flag, letterOf } from '../args.ts';
import { twoColumns, wrap } from '../output/layout.ts';

/** How much of the help to print, and how wide. */
export interface HelpOptions {
  readonly columns: number;
  /** Every flag, also of a command that names the ones to show first. */
  readonly isAll: boolean;
}

type Row = readonly [string, string];

export function helpOf(command: Command, { columns, isAll }: HelpOptions): string {
  const usage = ['countersign', command.name, command.positionals, '[flags]'].filter((part) => part !== '');
  const details = paragraphsOf(command.details).flatMap((text) => wrap(text, columns));
  return [
    ...wrap(command.summary, columns),
    '',
    ...wrap(`usage: ${usage.join(' ')}`, columns),
    ...(details.length === 0 ? [] : ['', ...details]),
    ...(isAll ? allFlags(command, columns) : firstFlags(command, columns)),
    '',
  ].join('\n');
}

/** Splits `details` into paragraphs. A line that does not end a sentence continues on the next one. */
function paragraphsOf(details: string): readonly string[] {
  const paragraphs: string[] = [];
  for (const line of details === '' ? [] : details.split('\n')) {
    const last = paragraphs.at(-1);
    if (last === undefined || /[.:]$/.test(last)) paragraphs.push(line);
    else paragraphs[paragraphs.length - 1] = `${last} ${line}`;
  }
  return paragraphs;
}

function firstFlags(command: Command, columns: number): readonly string[] {
  const { first } = command;
  if (first === undefined) return allFlags(command, columns);
  const flags = first.flatMap((name) => {
    const flag = command.flags[name];
    return flag === undefined ? [] : [rowOf(command, name, flag)];
  });
  const others = Object.keys(command.flags).length - flags.length;
  return section('flags', [...flags, ['--help all', `print the other ${others} flags too`]], columns);
}

/** Every flag below its topic, in the order in which the command states them. */
function allFlags(command: Command, columns: number): readonly string[] {
  const topics = Map.groupBy(Object.entries(command.flags), ([, flag]) => flag.topic ?? 'flags');
  const rows = new Map<string, Row[]>([['flags', []]]);
  for (const [topic, flags] of topics)
    rows.set(
      topic,
      flags.map(([name, flag]) => rowOf(command, name, flag)),
    );
  rows.get('flags')?.push(['--help', 'print this help']);
  return [...rows].flatMap(([topic, flags]) => section(topic, flags, columns));
}

const section = (title: string, rows: readonly Row[], columns: number): readonly string[] => [
  '',
  `${title}:`,
  ...twoColumns(rows, columns),
];

function rowOf(command: Command, name: string, { value, bare, alone, multiple, help }: Flag): Row {
  const short = letterOf(command, name);
  const names = short === undefined ? `--${name}` : `-${short}, --${name}`;
  const given =
    value === undefined
      ? ''
      : bare === undefined
        ? ` ${alone === undefined ? value : `[${value}]`}`
        : `[=${value}]`;
  return [`${names}${given}${multiple ? '…' : ''}`, help];
}
