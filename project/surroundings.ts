// SPDX-License-Identifier: Apache-2.0
// Gives the reader of a Project the files of its teams and the rules of the shipped packs.
import { globSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Surroundings } from '../engine/config/project.ts';
import { EngineError, type Source } from '../engine/index.ts';
import { readPack } from '../engine/policy/index.ts';
import type { YamlReader } from '../engine/toolchain/yaml.ts';
import { readSource } from './files/read.ts';
import { findInstallation } from './installation.ts';

/** The surroundings of the Project in this file. */
export const surroundingsOf = (file: string, reader: YamlReader): Surroundings => ({
  filesOf: (pattern) => teamFiles(file, pattern),
  rulesOf: (pack) => readPack(findInstallation().policies, pack, reader).rules,
});

/** The files that a pattern of the Project in `file` matches. None is an error, because a Project without its teams lacks their requirements. */
export function teamFiles(file: string, pattern: string): readonly Source[] {
  const folder = dirname(file);
  const paths = globSync(pattern, { cwd: folder })
    .sort()
    .map((path) => join(folder, path))
    .filter((path) => resolve(path) !== resolve(file));
  if (paths.length > 0) return paths.map(readSource);
  throw new EngineError(
    'PROJECT_SCHEMA',
    `${JSON.stringify(file)} includes ${JSON.stringify(pattern)}, which matches no file`,
    { hint: 'correct or remove the pattern; it begins at the folder of the Project' },
  );
}
