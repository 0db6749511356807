// SPDX-License-Identifier: Apache-2.0
// Reads a Project whose files are texts, with three invented packs.
import { resolve } from 'node:path';
import { matchesGlob } from '../../../../base/glob.ts';
import {
  type Project,
  readProject,
  readResolved,
  type Surroundings,
} from '../../../../engine/config/project.ts';
import { projectText } from '../../../../engine/config/teams/print.ts';
import { EngineError, type Source } from '../../../../engine/index.ts';
import { openYamlReader } from '../../../../engine/toolchain/yaml.ts';

export const reader = openYamlReader(resolve('engine/toolchain/built'));
export const HEAD = 'apiVersion: countersign.dev/v1alpha1\nkind: Project\n';

/** The second version of `small` has lost a rule. */
const PACKS: Readonly<Record<string, readonly string[]>> = {
  'small@1': ['a', 'b'],
  'small@2': ['b', 'c'],
  'large@1': ['a', 'b', 'd'],
  'other@1': ['e'],
};
export const rulesOf: Surroundings['rulesOf'] = ({ name, version = 1 }) => PACKS[`${name}@${version}`] ?? [];

/** The texts of the teams' files, by team. */
export type Teams = Readonly<Record<string, string>>;

const sourceOf = (name: string, text: string): Source => ({ name, bytes: Buffer.from(text) });

const surroundingsOf = (teams: Teams): Surroundings => ({
  rulesOf,
  filesOf: (pattern) =>
    Object.entries(teams)
      .map(([team, text]) => sourceOf(`teams/${team}.yaml`, text))
      .filter(({ name }) => matchesGlob(pattern, name)),
});

export const read = (main: string, teams: Teams = {}): Project =>
  readProject(sourceOf('main.yaml', main), reader, surroundingsOf(teams));

export const rendered = (main: string, teams: Teams = {}): string =>
  projectText(readResolved(sourceOf('main.yaml', main), reader, surroundingsOf(teams)));

/** The faults as `FILE:LINE message`; none if the Project is valid. */
export function faultsOf(main: string, teams: Teams = {}): readonly string[] {
  try {
    read(main, teams);
    return [];
  } catch (error) {
    if (!(error instanceof EngineError) || error.code !== 'PROJECT_SCHEMA') throw error;
    return error.problems.map(({ location, message }) => `${location?.file}:${location?.line} ${message}`);
  }
}
