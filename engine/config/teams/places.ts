// SPDX-License-Identifier: Apache-2.0
// The environments that the main file gives. An entry whose name has `$team` stands for one environment of each listed team. The main file
// lists the teams, because otherwise a new file named `kube-system.yaml` would claim that namespace.
import { parseJson } from '../../../base/json/parse.ts';
import type { FileFault, ProjectFile } from '../file.ts';
import type { Environment } from '../sections.ts';
import type { Layer } from './layer.ts';

/** An entry of the main file. */
export interface Place extends Layer {
  readonly values: Environment;
}

const TEAM = /\$team|\$TEAM/g;

/** Whether a text has the placeholder for a team. */
export const namesTeam = (text: string): boolean => text.search(TEAM) >= 0;

/** Fills in `$team`, and `$TEAM` as the name of a variable needs it: `PAY_EU` for `pay-eu`. */
export const forTeam = (text: string, team: string): string =>
  text.replace(TEAM, (found) => (found === '$team' ? team : team.toUpperCase().replaceAll('-', '_')));

/**
 * The entries of the main file for all teams. An entry with a team's own name replaces the one with `$team`.
 * @param teams undefined without `include`. `$team` is then ordinary text in a name.
 */
export function placesOf(
  file: ProjectFile,
  entries: readonly Environment[],
  teams: readonly string[] | undefined,
  report: (fault: FileFault) => void,
): readonly Place[] {
  const written = new Set(entries.map(({ name }) => name));
  return entries.flatMap((entry, index) => {
    const pointer = `/environments/${index}`;
    const place = (values: Environment): Place => ({ kind: 'main', file, pointer, values });
    if (teams === undefined || !entry.name.startsWith('$team/')) {
      if (entry.namespaces?.some(namesTeam))
        report({ file, pointer, message: '$team requires "include", and a name such as $team/production' });
      return [place(entry)];
    }
    if (teams.length === 0)
      report({
        file,
        pointer,
        message: '$team stands for the teams of "include": add "teams: [NAME, …]" there',
      });
    const text = JSON.stringify(entry);
    return teams
      .filter((team) => !written.has(forTeam(entry.name, team)))
      .map((team) => place(parseJson(forTeam(text, team))));
  });
}
