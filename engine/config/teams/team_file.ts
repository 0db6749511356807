// SPDX-License-Identifier: Apache-2.0
// Reads the files of `include`. A team may write only the keys of an allow-list, and only for the environments that the main file gives it.
import { basename, extname } from 'node:path';
import { orUndefined } from '../../../base/error.ts';
import { matchesGlob } from '../../../base/glob.ts';
import { at, isRecord } from '../../../base/json/fields.ts';
import { escapeStep } from '../../../base/json/pointer.ts';
import { firstFew } from '../../../base/text.ts';
import { EngineError } from '../../error.ts';
import type { Source } from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { teamOf } from '../environments.ts';
import { type FileFault, lineOf, type ProjectFile, readProjectFile, refuseFaults } from '../file.ts';
import type { SchemaFault } from '../schema.ts';
import { schemaFaults } from '../schema_faults.ts';
import type { Environment } from '../sections.ts';
import { isForEveryChart } from '../values.ts';
import type { Layer } from './layer.ts';
import { INPUT_KEYS } from './merge.ts';
import { forTeam, namesTeam, type Place } from './places.ts';

/** An entry of `include`: the files of teams, and what those teams may use. */
export interface Include {
  readonly files: string;
  /** The teams that `$team` stands for. If present, only these may use the addresses and variables of the entry. */
  readonly teams?: readonly string[];
  readonly prometheus?: readonly string[];
  /** Names of variables, or patterns. */
  readonly notify?: readonly string[];
}

const TEAM_KEYS: ReadonlySet<string> = new Set([
  ...INPUT_KEYS,
  ...'name packs enforce rules failOn existing require approvals deployers promotion freezes notify'.split(
    ' ',
  ),
]);

const HEAD = { apiVersion: 'countersign.dev/v1alpha1', kind: 'Project' };

type TeamEntry = Partial<Environment> & Pick<Environment, 'name'>;

interface Reading {
  readonly main: ProjectFile;
  readonly reader: YamlReader;
  readonly filesOf: (pattern: string) => readonly Source[];
  readonly places: readonly Place[];
  readonly report: (fault: FileFault) => void;
}

/** The layers of all teams by the name of their environment, and the names of their files. */
export function readTeams(
  includes: readonly Include[],
  reading: Reading,
): { readonly layers: ReadonlyMap<string, Layer>; readonly files: readonly string[] } {
  const { reader, places, report } = reading;
  const found = includes.flatMap((include, index) =>
    matchesOf(include, index, reading).map((source) => ({ include, source })),
  );
  const given = Map.groupBy(places, ({ values }) => teamOf(values) ?? '');
  const longer = longerNames([...given.keys()]);
  const layers = new Map<string, Layer>();
  const files = Map.groupBy(found, ({ source }) => source.name);
  const withFile = new Set([...files.keys()].map(teamOfFile));
  reportMisnamed(
    includes,
    new Set([...given.keys()].filter((team) => team !== '' && !withFile.has(team))),
    reading,
  );
  for (const [name, matches] of files) {
    const team = teamOfFile(name);
    const grants = matches.map(({ include }) => include).filter(({ teams }) => teams?.includes(team) ?? true);
    const own = (given.get(team) ?? []).map(({ values }) => values.name);
    for (const { source } of matches.slice(0, 1))
      for (const layer of layersIn(readProjectFile(source, reader), report)) {
        const { file, pointer, values } = layer;
        const earlier = layers.get(values.name);
        const faults = [
          ...nameFaults(values.name, team, own, earlier),
          ...entryFaults(values),
          ...grantFaults(values, team, grants, longer.get(team) ?? []),
        ];
        for (const fault of faults)
          report({ file, pointer: pointer + fault.pointer, message: fault.message });
        if (faults.length === 0) layers.set(values.name, layer);
      }
  }
  return { layers, files: [...files.keys()] };
}

const teamOfFile = (name: string): string => basename(name, extname(name));

/** The files of an entry of `include`. If they cannot be read, the error gets the line of the entry. */
function matchesOf({ files }: Include, index: number, { main, filesOf }: Reading): readonly Source[] {
  try {
    return filesOf(files);
  } catch (error) {
    if (error instanceof EngineError)
      refuseFaults(
        [{ file: main, pointer: `/include/${index}`, message: error.message }],
        error.message,
        error.hint,
      );
    throw error;
  }
}

/** A team needs no file. But `pay.yml` beside the pattern `*.yaml` is a mistake, which would drop the team's requirements in silence. */
function reportMisnamed(
  includes: readonly Include[],
  lacking: ReadonlySet<string>,
  { main, filesOf, report }: Reading,
): void {
  if (lacking.size === 0) return;
  for (const [index, { files }] of includes.entries())
    for (const { name } of orUndefined(() => filesOf(files.replace(/\.ya?ml$/, '.y*ml'))) ?? [])
      if (lacking.has(teamOfFile(name)))
        report({
          file: main,
          pointer: `/include/${index}`,
          message: `${JSON.stringify(files)} does not match ${JSON.stringify(name)}: rename that file`,
        });
}

/** For each team, the teams whose names begin with its name. */
function longerNames(teams: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const longer = new Map(teams.map((team): [string, string[]] => [team, []]));
  for (const team of teams)
    for (let end = 1; end < team.length; end++) longer.get(team.slice(0, end))?.push(team);
  return longer;
}

function layersIn(file: ProjectFile, report: Reading['report']): readonly (Layer & { values: TeamEntry })[] {
  const stated: unknown = file.document.value;
  const entries = at(stated, 'environments');
  const faults = shapeFaults(stated, entries);
  for (const fault of faults) report({ file, ...fault });
  if (faults.length > 0 || !areEntries(entries)) return [];
  return entries.map((values, index) => ({ kind: 'team', file, pointer: `/environments/${index}`, values }));
}

// `shapeFaults` has checked the shape. This function only tells the compiler.
const areEntries = (value: unknown): value is readonly TeamEntry[] => Array.isArray(value);

function shapeFaults(stated: unknown, entries: unknown): readonly SchemaFault[] {
  if (!isRecord(stated) || !Array.isArray(entries))
    return [{ pointer: '', message: 'the file of a team requires a list "environments"' }];
  const foreign = (value: unknown, pointer: string, isAllowed: (key: string) => boolean): SchemaFault[] =>
    Object.keys(isRecord(value) ? value : {})
      .filter((key) => !isAllowed(key))
      .map((key) => ({
        pointer: `${pointer}/${escapeStep(key)}`,
        message: `a team cannot set ${JSON.stringify(key)}`,
      }));
  const refused = [
    ...foreign(stated, '', (key) => key === 'environments' || Object.hasOwn(HEAD, key)),
    ...entries.flatMap((entry, index) =>
      foreign(entry, `/environments/${index}`, (key) => TEAM_KEYS.has(key)),
    ),
  ];
  if (refused.length > 0) return refused;
  const environments = entries.map((entry) => (isRecord(entry) ? { tier: 'other', ...entry } : entry));
  return schemaFaults({ ...HEAD, ...stated, environments });
}

function nameFaults(
  name: string,
  team: string,
  own: readonly string[],
  earlier: Layer | undefined,
): SchemaFault[] {
  const what = `environment ${JSON.stringify(name)}`;
  if (!own.includes(name)) {
    const message = `the main file gives team ${team} no ${what}; it has ${firstFew(own, 8) || 'none'}`;
    return [{ pointer: '/name', message }];
  }
  return earlier ? [{ pointer: '/name', message: `${what} is already declared at ${lineOf(earlier)}` }] : [];
}

function entryFaults({ approvals = [], paths = [], values = [] }: TeamEntry): readonly SchemaFault[] {
  const files = isForEveryChart(values) ? values : Object.entries(values).flat(2);
  return [
    ...approvals.flatMap((rule, index) =>
      ['lifts', 'imported']
        .filter((key) => key in rule)
        .map((key) => ({ pointer: `/approvals/${index}/${key}`, message: `a team cannot set "${key}"` })),
    ),
    ...Object.entries({ paths, values: files }).flatMap(([key, list]) =>
      list
        .filter((path) => /^(?:[/\\]|[a-z]:[/\\])|\.\./i.test(path))
        .map((path) => ({
          pointer: `/${key}`,
          message: `${JSON.stringify(path)} must be inside the folder of the Project, where a team's paths begin`,
        })),
    ),
  ];
}

/** Finds addresses and variables that the team was not given. `PAY_EU_SLACK` belongs to the team `pay-eu`, although `PAY_*` fits it. */
function grantFaults(
  { promotion, notify = [] }: TeamEntry,
  team: string,
  grants: readonly Include[],
  longer: readonly string[],
): readonly SchemaFault[] {
  const bare = (address: string): string => address.replace(/\/$/, '');
  const addresses = grants
    .flatMap(({ prometheus = [] }) => prometheus)
    .map((one) => bare(forTeam(one, team)));
  const patterns = grants.flatMap((grant) => grant.notify ?? []);
  const isOwn = (variable: string): boolean =>
    patterns.some((pattern) => {
      const fits = (name: string): boolean => matchesGlob(forTeam(pattern, name), variable);
      return fits(team) && !(namesTeam(pattern) && longer.some(fits));
    });
  const fault = (pointer: string, value: string, key: string): SchemaFault => ({
    pointer,
    message: `team ${team} may not use ${value}: the main file must list it under include[].${key}`,
  });
  return [
    ...(promotion?.metrics ?? []).flatMap(({ prometheus }, index) =>
      addresses.includes(bare(prometheus))
        ? []
        : [fault(`/promotion/metrics/${index}/prometheus`, prometheus, 'prometheus')],
    ),
    ...notify.flatMap(({ url, secret }, index) =>
      Object.entries({ url, secret }).flatMap(([key, variable]) =>
        variable === undefined || isOwn(variable)
          ? []
          : [fault(`/notify/${index}/${key}`, variable, 'notify')],
      ),
    ),
  ];
}
