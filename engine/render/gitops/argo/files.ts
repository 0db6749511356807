// SPDX-License-Identifier: Apache-2.0
// Reads the files that the `helm` settings of an Argo CD source name: beside the chart, in its repository, in another source, or at a URL.
import { existsSync } from 'node:fs';
import { basename, join, posix, relative } from 'node:path';
import { EngineError } from '../../../error.ts';
import type { Source } from '../../../manifest/index.ts';
import { type FolderTraversal, openRootedReader, unpacked } from '../../folder.ts';
import type { SpecNode } from '../spec.ts';
import { type BuildEnvironment, expanded } from './environment.ts';
import { isUrl, type Repository, refuseMissing } from './repository.ts';
import { patternOf } from './set/pattern.ts';

/** What the names of files in a source refer to. */
export interface FileScope {
  /** The folder or archive of the chart. */
  readonly path: string;
  readonly isPacked: boolean;
  /** Opens the repositories of the sources that provide files to other sources, by their `ref`. */
  readonly refs: ReadonlyMap<string, () => Repository>;
  readonly environment: BuildEnvironment;
}

/** A file that a source names. `name` is its name in reports, and only a path if the file is not `isForeign`. */
export interface NamedFile {
  readonly name: string;
  readonly isForeign: boolean;
  readonly exists: boolean;
  /** @throws {EngineError} if it is missing */
  read(): Uint8Array;
  /** The paths of the files below it, if it is a folder. */
  below?(entered: FolderTraversal): readonly string[];
}

/** Splits `$ref/path`. Both parts are empty for any other text. */
export function referenceIn(text: string): { readonly ref: string; readonly rest: string } {
  const [, ref = '', rest = ''] = /^\$([^/]+)(\/.*)$/.exec(text) ?? [];
  return { ref, rest };
}

/** Finds a file: relative to the folder of the source, to its repository (`/…`), to another source (`$ref/…`), or at a URL. */
export function fileAt(field: SpecNode, scope: FileScope, repository: Repository): NamedFile {
  const written = field.requiredText();
  const { ref, rest } = referenceIn(written);
  const other = scope.refs.get(ref);
  if (other !== undefined) return inRepository(field, expanded(field, scope.environment, rest), other());
  if (ref !== '' && !/^\{?ARGOCD_/.test(ref))
    return field.refuse(`refers to an unknown source: ${JSON.stringify(ref)}`);
  const name = expanded(field, scope.environment, written);
  if (isUrl(name)) return atUrl(field, name, repository);
  if (name.startsWith('/') && repository.archive === undefined) return inRepository(field, name, repository);
  if (scope.isPacked) return inArchive(field, name, scope.path, repository);
  if (repository.foreign !== undefined)
    return inRepository(field, join(relative(repository.root, scope.path), name), repository);
  // A chart that `--chart` names may lie outside the repository; the reader refuses its files.
  return onDisk(field, join(scope.path, name), repository);
}

/** The files that a pattern matches, in Argo CD's order: by name, and the files of a folder before its subfolders. */
export function filesMatching(
  field: SpecNode,
  scope: FileScope,
  repository: Repository,
): readonly NamedFile[] {
  const [, folder = '', rest = ''] = /^([^*?[]*\/)?(.*)$/s.exec(field.requiredText()) ?? [];
  const at = (path: string): NamedFile => fileAt(field.standingFor(path), scope, repository);
  const pattern = patternOf(field.standingFor(expanded(field, scope.environment, rest)), 'doublestar');
  const keyOf = (path: string): string => path.replace(/[^/]*$/, '\0$&').replaceAll('/', '\x01');
  return (at(folder || '.').below?.(pattern.depth > 1 ? 'all' : 'none') ?? [])
    .filter((path) => pattern.matches(path))
    .sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
    .map((path) => at(folder + path.replaceAll('$', '$$$$')));
}

const inRepository = (field: SpecNode, path: string, repository: Repository): NamedFile =>
  onDisk(field, repository.below(field, path), repository);

function onDisk(field: SpecNode, path: string, repository: Repository): NamedFile {
  const { foreign } = repository;
  const exists = existsSync(path);
  const read = (): Uint8Array => {
    if (exists) return repository.read(path);
    if (foreign !== undefined) return refuseMissing(field, relative(repository.root, path), foreign.name);
    throw new EngineError('INPUT_UNREADABLE', `cannot read ${JSON.stringify(path)}: it does not exist`, {
      location: field.location(),
      hint: 'correct the path, or set "helm.ignoreMissingValueFiles" to true',
    });
  };
  return {
    name: repository.shown(path),
    isForeign: foreign !== undefined,
    exists,
    read,
    below: (entered) => (exists ? repository.files(path, entered) : []),
  };
}

function atUrl(field: SpecNode, url: string, { find }: Repository): NamedFile {
  if (find === undefined || !/^https?:/i.test(url)) return field.refuseRemote(`file ${JSON.stringify(url)}`);
  const { name, root, path } = find({ kind: 'file', url }, field.location());
  return { name, isForeign: true, exists: true, read: () => openRootedReader(root).file(path) };
}

function inArchive(field: SpecNode, written: string, archive: string, repository: Repository): NamedFile {
  const path = posix.join('.', written);
  const chart = repository.shown(archive);
  if (path.startsWith('../')) return field.refuse(`is outside the chart ${JSON.stringify(chart)}`);
  const files = filesOfArchive(archive, repository);
  const file = files.find(({ name }) => name === path);
  return {
    name: `${chart}/${path}`,
    isForeign: true,
    exists: file !== undefined,
    read: () => file?.bytes ?? refuseMissing(field, path, chart),
    below: () =>
      files.map(({ name }) => posix.relative(path, name)).filter((name) => !name.startsWith('../')),
  };
}

/** The files of a packed chart, by their path in the chart. `slice(2)` removes the archive and the chart's folder from each path. */
export const filesOfArchive = (archive: string, repository: Repository): readonly Source[] =>
  unpacked([{ path: basename(archive), bytes: repository.read(archive) }], true).map(({ path, bytes }) => ({
    name: path.split('/').slice(2).join('/'),
    bytes,
  }));
