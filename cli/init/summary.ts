// SPDX-License-Identifier: Apache-2.0
// The lines that `init` prints after it has created a Project.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { oneLine } from '../../base/escape/log.ts';
import { firstFew, plural } from '../../base/text.ts';
import type { Guess } from './guess/guess.ts';
import type { Repository } from './guess/repository.ts';
import { STATE } from './state.ts';

/** One line about each new file. */
export const filesMade = (directory: string, project: string): readonly string[] => [
  `${project}: the Project; its comments say what was guessed`,
  `${join(directory, STATE, 'key.pem')}: the private key that signs records; keep it secret`,
  `${join(directory, STATE, 'trust.json')}: give this file to everybody who verifies records`,
  ...[join(directory, 'countersign.lock')]
    .filter(existsSync)
    .map((lock) => `${lock}: pins the remote charts and bases; commit it`),
];

const PARTS_SHOWN = 3;

/** Says which parts the guesses know nothing about. */
export const unseenNotes = (parts: readonly string[]): readonly string[] =>
  parts.length === 0
    ? []
    : [
        oneLine(`note: ${plural(parts.length, 'part')} could not be read: ${firstFew(parts, PARTS_SHOWN)}`),
        'note: the Project may lack their namespaces and registries; countersign check --fetch says why they are missing',
      ];

/** An environment has one list of values for a chart. Further releases of that chart are not checked, unless a search finds them. */
export function releaseNotes(
  guesses: readonly Guess[],
  { stated = [], sightings }: Repository,
): readonly string[] {
  const found = sightings.filter(({ environment }) => environment === undefined);
  const notes = stated.flatMap(({ name, values }) =>
    Object.entries(values).flatMap(([chart, files]) => {
      const lists = [
        ...guesses.flatMap((one) => (one.name === name ? [one.values?.[chart] ?? []] : [])),
        ...found.flatMap((one) => (one.path === chart && !one.isSpare ? [one.values ?? []] : [])),
      ];
      if (lists.some((list) => String(list) === String(files))) return [];
      const release = `${chart} with ${files.join(', ') || 'its defaults'}`;
      return oneLine(
        `note: the Project lacks a release of ${name}: ${release}; add an environment with these values to check it`,
      );
    }),
  );
  return [...new Set(notes)];
}

/** A pod that breaks some rules, for a repository without manifests. */
const EXAMPLE =
  '{"apiVersion":"v1","kind":"Pod","metadata":{"name":"web"},"spec":{"containers":[{"name":"web","image":"nginx"}]}}';

/**
 * A command that works as it is printed.
 * @param isEmpty whether the repository has nothing to check
 */
export function nextCommand(directory: string, isEmpty: boolean): string {
  const move = directory === '.' ? '' : `cd ${JSON.stringify(directory)} && `;
  const command = 'countersign check';
  return isEmpty ? `${move}echo '${EXAMPLE}' | ${command} -` : `${move}${command}`;
}
