// SPDX-License-Identifier: Apache-2.0
// Collects the Project and the files that it names, as a server gets them from `install`.
import { hash } from 'node:crypto';
import { isAbsolute, posix, relative, resolve, sep } from 'node:path';
import { isRecord } from '../../base/json/fields.ts';
import { bytewise } from '../../base/text.ts';
import type { Source } from '../../engine/index.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { statementsFolder } from '../../project/people/standing.ts';
import type { LoadedProject } from '../../project/project.ts';
import { namedFiles, publicBytes } from '../../project/released/pack.ts';
import { UsageError } from '../exit.ts';

export interface ProjectFiles {
  /** The text of countersign.yaml. */
  readonly text: string;
  /** The other files, by their path from the Project's folder. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The digest of all of them. */
  readonly revision: string;
}

/** @throws {UsageError} for a file outside the Project's folder @throws {EngineError} INPUT_… | BUNDLE_ENTRY for a private key */
export function projectFiles(text: string, found: LoadedProject, reader: YamlReader): ProjectFiles {
  const inside = (path: string): string => {
    const parts = relative(found.directory, resolve(path)).split(sep);
    if (parts[0] !== '..' && !isAbsolute(parts.join(sep))) return parts.join('/');
    throw new UsageError(
      `the Project names ${JSON.stringify(relative('.', path))}, which is outside its folder`,
      'move it below the folder of countersign.yaml, so that the server can get a copy',
    );
  };
  const folder = statementsFolder(found);
  const entries = [
    ...namedFiles(found, reader).map((path) => [inside(path), publicBytes(path)] as const),
    // A volume has no empty folders, and a missing folder of statements denies every request.
    ...(folder !== undefined ? [[inside(`${folder}/.keep`), new Uint8Array()] as const] : []),
  ].sort(([a], [b]) => bytewise(a, b));
  const digests = entries.map(([path, bytes]) => [path, hash('sha256', bytes)]);
  return { text, files: new Map(entries), revision: hash('sha256', JSON.stringify([text, digests])) };
}

/** The files in the data of the server's ConfigMap that a pattern matches. The chart writes each `/` of a path as `__`. */
export const storedFiles = (data: unknown, pattern: string): readonly Source[] =>
  Object.entries(isRecord(data) ? data : {})
    .map(([key, text]) => ({ name: key.replaceAll('__', '/'), bytes: Buffer.from(String(text)) }))
    .filter(({ name }) => name !== 'countersign.yaml' && posix.matchesGlob(name, posix.normalize(pattern)));
