// SPDX-License-Identifier: Apache-2.0
// Finds the minimums that match each environment.
import { matchesGlob } from '../../../base/glob.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { teamOf } from '../environments.ts';
import type { FileFault, ProjectFile } from '../file.ts';
import { isPattern } from '../names.ts';
import type { Environment } from '../sections.ts';
import type { Layer } from './layer.ts';
import { forTeam, namesTeam } from './places.ts';

/** Requirements for every environment that fits all conditions of `match`. */
export interface Minimum extends Partial<Environment> {
  readonly match: {
    readonly tier?: string | readonly string[];
    readonly cluster?: string | readonly string[];
    /** Names of environments, or patterns. */
    readonly names?: readonly string[];
  };
}

/** The layers that the minimums add to each environment, in the order of the file. */
export function minimumsOf(
  file: ProjectFile,
  minimums: readonly Minimum[],
  environments: readonly Environment[],
  report: (fault: FileFault) => void,
): ReadonlyMap<Environment, readonly Layer[]> {
  const layers = new Map(environments.map((one): [Environment, Layer[]] => [one, []]));
  const clusters = new Set(environments.map(({ cluster }) => cluster));
  const named = namesIn(environments);
  for (const [index, { match, ...values }] of minimums.entries()) {
    const pointer = `/minimums/${index}`;
    const refuse = (key: string, message: string): void => report({ file, pointer: pointer + key, message });
    // A misspelt name would silently drop the requirements. A tier cannot be misspelt, and may have no environment yet.
    for (const cluster of [match.cluster ?? []].flat().filter((one) => !clusters.has(one)))
      refuse('/match/cluster', `no environment belongs to cluster ${JSON.stringify(cluster)}`);
    const byName = match.names?.flatMap((name, at) => {
      const found = named(name);
      if (found.length === 0) refuse(`/match/names/${at}`, `no environment fits ${JSON.stringify(name)}`);
      return found;
    });
    const text = JSON.stringify(values);
    const isForTeams = namesTeam(text);
    for (const one of [...new Set(byName ?? environments)].filter((each) => fits(match, each))) {
      const team = isForTeams ? teamOf(one) : undefined;
      const isPlain = team !== undefined && /^[-a-z0-9]+$/.test(team);
      if (isForTeams && !isPlain)
        refuse('', `this minimum uses $team, but ${JSON.stringify(one.name)} has no team`);
      layers
        .get(one)
        ?.push({ kind: 'minimum', file, pointer, values: isPlain ? parseJson(forTeam(text, team)) : values });
    }
  }
  return layers;
}

/** An environment without a cluster is in every cluster, so the minimums of each apply to it. */
const fits = ({ tier, cluster }: Minimum['match'], one: Environment): boolean =>
  [tier ?? one.tier].flat().includes(one.tier) &&
  (one.cluster === undefined || [cluster ?? one.cluster].flat().includes(one.cluster));

/** Looks up a name or pattern. One that begins with a team's name is compared only with the environments of that team. */
function namesIn(environments: readonly Environment[]): (pattern: string) => readonly Environment[] {
  const firstPart = (name: string): string => name.split('/', 1)[0] ?? '';
  const groups = Map.groupBy(environments, ({ name }) => firstPart(name));
  return (pattern) =>
    (isPattern(firstPart(pattern)) ? environments : (groups.get(firstPart(pattern)) ?? [])).filter(
      ({ name }) => matchesGlob(pattern, name),
    );
}
