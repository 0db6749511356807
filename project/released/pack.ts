// SPDX-License-Identifier: Apache-2.0
// Packs a Project with every file that a server needs for it, for publishing to a registry, and unpacks it again. `countersign.yaml` is not
// rewritten, so its digest stays the same.
import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { stagePath } from '../../base/files/atomic.ts';
import { type ArchiveFile, readArchive, writeArchive } from '../../engine/archive/index.ts';
import { EngineError } from '../../engine/index.ts';
import { readFolder } from '../../engine/policy/bundle/folder.ts';
import { isBundlePath, isDataFile, listFiles, withoutTests } from '../../engine/policy/sources.ts';
import { readPolicyFolder } from '../../engine/policy/unread/index.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { releaseFile } from '../bundles/open.ts';
import { readSource } from '../files/read.ts';
import { writing } from '../files/whole.ts';
import { statementsFolder } from '../people/standing.ts';
import { statementFiles } from '../people/statements.ts';
import type { LoadedProject } from '../project.ts';

/** The file of an archive that holds the path of the Project's file. A Project may name files above its own folder. */
const ENTRY = 'PROJECT';
const FILES = 'files';
const NAME = 'project.tar.gz';
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----\r?\n/;

/** Packs a Project. `count` is the number of its files. @throws {EngineError} INPUT_… | POLICY_… | BUNDLE_… */
export function packProject(
  file: string,
  found: LoadedProject,
  reader: YamlReader,
): { readonly archive: Uint8Array; readonly count: number } {
  const paths = [...new Set([file, ...namedFiles(found, reader)].map((path) => resolve(path)))];
  const folder = statementsFolder(found);
  const root = commonFolder(folder === undefined ? paths : [...paths, join(folder, '.keep')]);
  const inside = (path: string): string => [FILES, ...relative(root, path).split(sep)].join('/');
  const files: ArchiveFile[] = [
    { path: ENTRY, bytes: Buffer.from(inside(resolve(file))) },
    ...paths.map((path) => ({ path: inside(path), bytes: publicBytes(path) })),
    // An archive has no empty folders, and a missing folder of statements denies every request.
    ...(folder === undefined ? [] : [{ path: inside(join(folder, '.keep')), bytes: new Uint8Array() }]),
  ];
  return { archive: writeArchive(files, NAME), count: paths.length };
}

/** The local files that the Project refers to, and its lock file. Policy bundles in a registry are left out: the server pulls them. */
export function namedFiles(found: LoadedProject, reader: YamlReader): readonly string[] {
  const { policies, environments, registries = [], issuers = [], teamFiles = [] } = found.project;
  const folder = statementsFolder(found);
  return [
    ...teamFiles,
    ...policies.flatMap(({ path, data = [] }) => [...policyFiles(path, reader), ...data]),
    ...(folder === undefined ? [] : statementFiles(folder, true).map(({ name }) => name)),
    ...[join(found.directory, 'countersign.lock')].filter((path) => existsSync(path)),
    ...registries.flatMap(({ certificates }) => certificates ?? []),
    ...issuers.flatMap(({ jwks }) => (jwks && 'file' in jwks ? jwks.file : [])),
    ...environments.flatMap(({ attestations }) =>
      [attestations?.trustedRoot ?? [], attestations?.tuf?.root ?? []].flat(),
    ),
  ];
}

function policyFiles(path: string, reader: YamlReader): readonly string[] {
  if (path.startsWith('oci://')) return [];
  if (!isBundlePath(path))
    return [
      ...withoutTests(readPolicyFolder(path, () => reader)).map(({ file }) => file),
      ...listFiles(path, isDataFile),
    ];
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory())
    return readFolder(path).map((one) => join(path, one.path));
  return [path, ...[releaseFile(path)].filter((one) => existsSync(one))];
}

/** Reads a file that will leave this machine. @throws {EngineError} BUNDLE_ENTRY if it holds a private key */
export function publicBytes(path: string): Uint8Array {
  const { bytes } = readSource(path);
  if (!PRIVATE_KEY.test(Buffer.from(bytes).toString('latin1'))) return bytes;
  throw new EngineError(
    'BUNDLE_ENTRY',
    `${JSON.stringify(relative('.', path))} holds a private key, so the Project is not published`,
    {
      hint: 'move the key out of the files that the Project names',
    },
  );
}

function commonFolder(paths: readonly string[]): string {
  let folder = dirname(paths[0] ?? '.');
  const isOutside = (path: string): boolean => relative(folder, path).split(sep)[0] === '..';
  while (paths.some(isOutside)) folder = dirname(folder);
  return folder;
}

/** Writes the files of a packed Project into a folder, and returns the path of the Project's file. @throws {EngineError} BUNDLE_… | INPUT_UNREADABLE */
export function unpackProject(archive: Uint8Array, folder: string): string {
  const files = readArchive(archive, NAME);
  const entry = Buffer.from(files.find(({ path }) => path === ENTRY)?.bytes ?? []).toString();
  if (!files.some(({ path }) => path === entry))
    throw new EngineError('BUNDLE_ARCHIVE', 'the artefact is not a published Project', {
      hint: 'countersign publish countersign.yaml oci://… publishes one',
    });
  writing(folder, () => {
    const { temporary, commit } = stagePath(folder);
    for (const { path, bytes } of files) {
      mkdirSync(dirname(join(temporary, path)), { recursive: true, mode: 0o700 });
      writeFileSync(join(temporary, path), bytes);
    }
    rmSync(folder, { recursive: true, force: true });
    commit();
  });
  return join(folder, entry);
}
