// SPDX-License-Identifier: Apache-2.0
// `countersign render countersign.yaml`: prints the Project with its teams and minimums resolved.
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { orUndefined } from '../../base/error.ts';
import { readResolved } from '../../engine/config/project.ts';
import { projectText } from '../../engine/config/teams/print.ts';
import { textField, tryReadDocuments } from '../../engine/manifest/index.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { readSource } from '../../project/files/read.ts';
import { PROJECT_FILE } from '../../project/project.ts';
import { surroundingsOf } from '../../project/surroundings.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';

/** The resolved Project, or undefined if the path of the command names something else. @throws {UsageError} for a flag of manifests */
export function renderedProject(
  args: Args,
  flags: readonly string[],
  reader: YamlReader,
): string | undefined {
  const [path] = args.positionals;
  if (path === undefined || !isProject(path, reader)) return undefined;
  const flag = flags.find((name) => args.has(name));
  if (flag !== undefined)
    throw new UsageError(`--${flag} has no effect: ${JSON.stringify(path)} is a Project`, 'leave it out');
  return projectText(readResolved(readSource(path), reader, surroundingsOf(path, reader)));
}

function isProject(path: string, reader: YamlReader): boolean {
  if (!/\.(?:ya?ml|json)$/.test(path) || orUndefined(() => statSync(path).isFile()) !== true) return false;
  if (basename(path) === PROJECT_FILE) return true;
  const source = readSource(path);
  if (!Buffer.from(source.bytes).includes('countersign.dev/v1alpha1')) return false;
  const [only, second] = tryReadDocuments(source, reader) ?? [];
  const isOurs = textField(only?.value, 'apiVersion')?.startsWith('countersign.dev/') === true;
  return second === undefined && isOurs && textField(only?.value, 'kind') === 'Project';
}
