// SPDX-License-Identifier: Apache-2.0
// Formats `countersign --help`, and the help of a family of commands such as `policy`.

import { COMMANDS, familyOf, TASKS } from '../commands.ts';
import { twoColumns, wrap } from '../output/layout.ts';
import type { HelpOptions } from './command.ts';

type Row = readonly [string, string];

const MORE: readonly Row[] = [
  ['countersign COMMAND --help', 'explains a command'],
  ['countersign --help all', 'lists every command'],
  ['countersign --version', 'prints the version'],
];

/** The help without a command: the everyday commands, and with `--help all` the others by task. */
export function overview({ columns, isAll }: HelpOptions): string {
  const sections = Object.entries(TASKS).flatMap(([task, title]) => {
    const rows = Object.entries(COMMANDS)
      .filter(([, command]) => command.task === task)
      .map(([name, { summary }]): Row => [name, summary]);
    return isAll || task === 'start' ? ['', `${title}:`, ...twoColumns(rows, columns)] : [];
  });
  return [
    ...wrap('What was approved is what was applied, and anyone can check it later.', columns),
    '',
    'usage: countersign COMMAND [flags]',
    ...sections,
    '',
    ...twoColumns(MORE, columns),
    '',
  ].join('\n');
}

/** The help of a first word that several commands share, such as `policy`. Undefined if none do. */
export function familyHelp(word: string, columns: number): string | undefined {
  const rows = familyOf(word).map((name): Row => [name, COMMANDS[name]?.summary ?? '']);
  if (rows.length === 0) return undefined;
  return [`usage: countersign ${word} COMMAND [flags]`, '', ...twoColumns(rows, columns), ''].join('\n');
}
