// SPDX-License-Identifier: Apache-2.0
// Turns the main file and the files of its teams into one list of plain environments, and remembers where each value is written.
import { EngineError } from '../../error.ts';
import type { Source } from '../../manifest/index.ts';
import type { PackName } from '../../policy/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { teamOf } from '../environments.ts';
import { type FileFault, type Origin, type ProjectFile, refuseFaults } from '../file.ts';
import { membersOf, providerGroups } from '../people.ts';
import type { Environment } from '../sections.ts';
import type { Project } from '../shape.ts';
import type { GivenRoles } from '../ssh.ts';
import { type Layer, type Merge, type MergeContext, originOf } from './layer.ts';
import { mergeLayers } from './merge.ts';
import { type Minimum, minimumsOf } from './minimums.ts';
import { type Place, placesOf } from './places.ts';
import { type Include, readTeams } from './team_file.ts';
import { waiverFaults } from './waivers.ts';

/** What a Project with `include` or `minimums` needs from outside its file. */
export interface Surroundings {
  /** The files that a pattern of `include` matches. */
  readonly filesOf: (pattern: string) => readonly Source[];
  /** The codes of a pack's rules. */
  readonly rulesOf: (pack: PackName) => readonly string[];
}

/** The keys of a Project that has neither `include` nor `minimums`. */
export type PlainProject = Partial<Omit<Project, 'digest' | 'settingsDigests'>>;

/** The main file, as its schema describes it. */
export interface MainFile extends PlainProject {
  readonly include?: readonly (string | Include)[];
  readonly minimums?: readonly Minimum[];
}

export interface ResolvedProject {
  readonly stated: PlainProject;
  /** The names of the teams' files. Undefined without `include` and `minimums`. */
  readonly teamFiles: readonly string[] | undefined;
  readonly given: GivenRoles;
  /** Where the value at a pointer into `stated` is written. */
  readonly originOf: (pointer: string) => Origin;
}

/** @throws {EngineError} PROJECT_SYNTAX | PROJECT_SCHEMA for a team that oversteps, and for a value that is weaker than a minimum */
export function resolveProject(
  file: ProjectFile,
  { include = [], minimums = [], ...plain }: MainFile,
  reader: YamlReader,
  { filesOf, rulesOf }: Surroundings,
): ResolvedProject {
  const faults: FileFault[] = [];
  const report = (fault: FileFault): void => void faults.push(fault);
  const name = JSON.stringify(file.source.name);
  const includes = include.map((one) => (typeof one === 'string' ? { files: one } : one));
  const teams = [...new Set(includes.flatMap((one) => one.teams ?? []))];
  const places = placesOf(file, plain.environments ?? [], include.length > 0 ? teams : undefined, report);
  const given = places.map(({ values }) => values);
  const floors = minimumsOf(file, minimums, given, report);
  const ofTeams = readTeams(includes, { main: file, reader, filesOf, places, report });
  const mainLayers = (place: Place): readonly Layer[] => [...(floors.get(place.values) ?? []), place];
  const ofMain = places.map((place) => mainLayers(place).map(({ values }) => values));
  const gainsOf = waiverFaults(plain, ofMain.flat());
  for (const place of places) {
    const team = ofTeams.layers.get(place.values.name);
    if (team !== undefined) faults.push(...gainsOf(team, mainLayers(place)));
  }
  refuseFaults(
    faults,
    `${name} is not a Project`,
    'docs/reference/countersign-yaml.md says what a team may write',
  );

  const context = { ...contextOf(plain, given, rulesOf), report };
  const merged = (place: Place, note: Merge['note']): Environment => {
    const layers = mainLayers(place).concat(ofTeams.layers.get(place.values.name) ?? []);
    return mergeLayers({ ...context, layers, main: place.values, note });
  };
  const environments = places.map((place) => merged(place, () => undefined));
  refuseFaults(
    faults,
    `${name} has settings that contradict a minimum`,
    'remove the weaker value, or change the minimum',
  );
  return {
    stated: plain.environments === undefined ? plain : { ...plain, environments },
    teamFiles: include.length + minimums.length > 0 ? ofTeams.files : undefined,
    given: ofMain,
    originOf: originsIn(file, places, merged),
  };
}

function contextOf(
  plain: PlainProject,
  environments: readonly Environment[],
  rulesOf: Surroundings['rulesOf'],
): Omit<MergeContext, 'report'> {
  const names = new Set(environments.map(({ name }) => name));
  const members = membersOf(plain.people ?? []);
  const open = providerGroups(plain.login);
  const packs = new Map<string, ReadonlySet<string>>();
  return {
    hasPolicies: (plain.policies ?? []).length > 0,
    rulesOf: (pack) => {
      const key = `${pack.name}@${pack.version ?? 1}`;
      const rules = packs.get(key) ?? new Set(rulesOf(pack));
      packs.set(key, rules);
      return rules;
    },
    // Only the provider knows the members of its groups.
    isWithin: (name, list) =>
      list.includes(name) ||
      (!open.includes(name) &&
        members
          .get(name)
          ?.every((person) => [person.name, ...(person.groups ?? [])].some((one) => list.includes(one))) ===
          true),
    fullName: (name, own) => {
      const team = name.includes('/') ? undefined : teamOf({ name: own });
      return team === undefined || (names.has(name) && !names.has(`${team}/${name}`))
        ? name
        : `${team}/${name}`;
    },
  };
}

/** Origins are needed only for faults and for `render`, so an environment is combined again when one is asked for. */
function originsIn(
  file: ProjectFile,
  places: readonly Place[],
  merged: (place: Place, note: Merge['note']) => unknown,
): ResolvedProject['originOf'] {
  let latest: { readonly place: Place; readonly notes: Map<string, Origin> } | undefined;
  return (pointer) => {
    const [, index, inside = ''] = /^\/environments\/(\d+)(.*)$/s.exec(pointer) ?? [];
    const place = places[Number(index)];
    if (place === undefined) return { file, pointer };
    if (latest?.place !== place) {
      const notes = new Map<string, Origin>();
      merged(place, (at, setting) => notes.set(at, originOf(setting)));
      latest = { place, notes };
    }
    let known = inside;
    while (known !== '' && !latest.notes.has(known)) known = known.slice(0, known.lastIndexOf('/'));
    const origin = latest.notes.get(known) ?? place;
    return { file: origin.file, pointer: origin.pointer + inside.slice(known.length) };
  };
}

const lacking = (): never => {
  throw new EngineError('PROJECT_SCHEMA', 'a Project with include or minimums must be read from its folder');
};

/** The surroundings of a Project that is only a text. It can be read if it needs none. */
export const NO_SURROUNDINGS: Surroundings = { filesOf: lacking, rulesOf: lacking };
