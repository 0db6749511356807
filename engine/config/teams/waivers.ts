// SPDX-License-Identifier: Apache-2.0
// An SSH key approves waivers where its person has a role (../ssh.ts). A team gives roles, so it must not widen those places.
import { peopleAmong } from '../deployers.ts';
import type { FileFault } from '../file.ts';
import { isAmong, membersOf, type PeopleSettings, type Person } from '../people.ts';
import type { Environment } from '../sections.ts';
import { namedIn } from '../ssh.ts';
import type { Layer } from './layer.ts';

/**
 * Returns a function that finds the people whom a team's entry would let approve waivers, although the main file does not.
 * @param given the entries and minimums of the main file
 */
export function waiverFaults(
  { people = [], waivers }: PeopleSettings,
  given: readonly Partial<Environment>[],
): (team: Layer, earlier: readonly Layer[]) => readonly FileFault[] {
  const from = new Set(waivers?.from);
  if (from.size === 0) return () => [];
  const anywhere = new Set(given.flatMap(namedIn));
  const everywhere = [...from].filter((name) => !anywhere.has(name));
  const limited = membersOf(
    people.filter(
      (one) =>
        one.ssh !== undefined &&
        [one.name, ...(one.groups ?? [])].some((name) => from.has(name)) &&
        !isAmong(one, everywhere),
    ),
  );
  // The key of a deployer asks for waivers. That is the same use, so it approves them too if its person is under `waivers.from`.
  const grantersIn = ({ values }: Layer): readonly Person[] =>
    [...namedIn(values).filter((name) => from.has(name)), ...peopleAmong(values.deployers)].flatMap(
      (name) => limited.get(name) ?? [],
    );
  return (team, earlier) => {
    const gained = grantersIn(team).find((one) => !earlier.some((layer) => grantersIn(layer).includes(one)));
    if (gained === undefined) return [];
    const message = `a role here would let ${gained.name} approve waivers in ${team.values.name}: give that role in the main file`;
    return [{ file: team.file, pointer: team.pointer, message }];
  };
}
