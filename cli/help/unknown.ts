// SPDX-License-Identifier: Apache-2.0
// Suggests the command that a user most likely meant.
import { existsSync } from 'node:fs';
import { nearest } from '../../engine/schema/suggest.ts';
import { COMMANDS, familyOf } from '../commands.ts';
import { UsageError } from '../exit.ts';

const NAMES = Object.keys(COMMANDS);

/** The error for a command line whose command does not exist, with the command that was most likely meant. */
export function unknownCommand(argv: readonly string[]): UsageError {
  const [first = '', second = ''] = argv;
  const family = familyOf(first);
  if (first.startsWith('-'))
    return new UsageError(
      `the command must come first, before ${JSON.stringify(first)}`,
      'countersign COMMAND [flags]; countersign --help all lists the commands',
    );
  const word = family.length > 0 ? argv.slice(0, 2).join(' ') : first;
  const meant = family.length > 0 ? sameFamily(first, second, family) : anyCommand(first);
  const hint =
    family.length > 0
      ? `commands are ${family.join(', ')}`
      : (pathHint(first) ?? 'countersign --help all lists the commands');
  return new UsageError(
    `unknown command ${JSON.stringify(word)}`,
    meant === undefined ? hint : `did you mean countersign ${meant}?`,
  );
}

function sameFamily(first: string, second: string, family: readonly string[]): string | undefined {
  const meant = nearest(
    second,
    family.map((name) => name.slice(first.length + 1)),
  );
  return meant === undefined ? undefined : `${first} ${meant}`;
}

/** People also type only the second word of a command, such as `fmt`. Typing errors seldom change the first letter. */
function anyCommand(word: string): string | undefined {
  const names = new Map(NAMES.map((name) => [name.split(' ').at(-1) ?? '', name]));
  for (const name of NAMES) names.set(name.split(' ')[0] ?? '', name.split(' ')[0] ?? '');
  const similar = [...names.keys()].filter((name) => name[0] === word[0]?.toLowerCase());
  return names.get(nearest(word, similar) ?? '');
}

const pathHint = (word: string): string | undefined =>
  existsSync(word) ? `it is a path: countersign check ${word} checks it` : undefined;
