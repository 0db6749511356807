// SPDX-License-Identifier: Apache-2.0
// Adds non-Kubernetes files to a check: Dockerfiles, CI pipelines, Terraform plans and scan reports. A file is read only if a loaded rule
// asks for its type in `custom.file_types`.
import { lstatSync } from 'node:fs';
import { plural } from '../../base/text.ts';
import { EngineError, type Source } from '../../engine/index.ts';
import {
  type Document,
  FILE_TYPES,
  type FileType,
  fileTypeOfName,
  fileTypeOfText,
  fileTypeOfValue,
  readDockerfile,
  readDocuments,
} from '../../engine/manifest/index.ts';
import type { Policy } from '../../engine/policy/index.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { attempt, readSource } from '../files/read.ts';
import { type EvaluatedObjects, objectsIn } from './documents.ts';
import type { LeftOut } from './search.ts';
import type { FolderSearchResult, ReadSources } from './sources.ts';

type Types = ReadonlySet<FileType | undefined>;

const isDockerfile = ({ name }: Source): boolean => fileTypeOfName(name) === 'dockerfile';

/** Parses the manifests, but skips Dockerfiles that the user named. `withTypedFiles` must read those later, once the rules are known. */
export const objectsBesideDockerfiles: typeof objectsIn = (inputs, reader, onProgress) => {
  if (!inputs.sources.some(isDockerfile)) return objectsIn(inputs, reader, onProgress);
  const sources = inputs.sources.filter((source) => !isDockerfile(source));
  if (sources.length === 0) return { documents: [], unread: inputs.searched?.unread ?? [] };
  return objectsIn({ ...inputs, sources }, reader, onProgress);
};

/**
 * Adds the files of the types that the rules evaluate, from three places: documents that are already parsed (they only get their type),
 * files that the user named, and files that the folder search set aside. An unreadable file of the last kind is added to `unread`.
 * @throws {EngineError} INPUT_* if a named file cannot be read, or if a signed check would lack a file or have no object
 */
export function withTypedFiles(
  read: EvaluatedObjects,
  policies: readonly Pick<Policy, 'rules'>[],
  { reader, isSigned }: { readonly reader: YamlReader; readonly isSigned: boolean },
): EvaluatedObjects {
  const types = typesOf(policies);
  const known = new Set(read.all.map(({ file }) => file));
  // Read the files that the user named. This throws for a Dockerfile without a rule, and for an empty report, which would look clean.
  const named = read.inputs.sources
    .filter(
      (source) =>
        isDockerfile(source) ||
        (source.isFound !== true && !known.has(source.name) && isWanted(source, types)),
    )
    .flatMap((source) => documentsOf(source, types, reader));
  if (types.size === 0) return read;
  const found = foundFiles(read.inputs, types, reader);
  const all = [...read.all.map((document) => typed(document, types)), ...named, ...found.all];
  const [first] = found.unread;
  if (first !== undefined && (isSigned || all.length === 0)) throw first;
  if (isSigned && all.length > 0 && all.every(({ fileType }) => fileType !== undefined))
    throw new EngineError('INPUT_EMPTY', 'there are no Kubernetes objects to sign for', {
      hint: 'name the manifests too: records and approvals cover objects',
    });
  return { inputs: found.inputs, all, unread: [...read.unread, ...found.unread] };
}

/**
 * The types of the non-Kubernetes files that were named or found. For a caller without loaded rules, which cannot tell which types matter.
 */
export function typesBeside(
  { sources, searched }: ReadSources,
  objects: readonly Document[],
): readonly FileType[] {
  const known = new Set(objects.map(({ file }) => file));
  const opened = [...sources, ...(searched?.others ?? [])].filter(({ name }) => !known.has(name));
  const closed = listed(searched?.leftOut ?? []).filter(
    (one) => fileTypeOfName(one.path) !== undefined && mayOpen(one),
  );
  const types = new Set([...opened.map(typeOf), ...closed.map(({ path }) => fileTypeOfName(path))]);
  return FILE_TYPES.filter((type) => types.has(type));
}

/** Warns about rules for plans or reports that got no such file. Git usually ignores these files, so a search leaves them out. */
export const missingFiles = (
  documents: readonly Pick<Document, 'fileType'>[],
  policies: readonly Pick<Policy, 'rules'>[],
): readonly string[] =>
  [...typesOf(policies)]
    .filter((type) => GENERATED.has(type) && !documents.some(({ fileType }) => fileType === type))
    .map(
      (type) =>
        `the rules for files of type ${type} evaluated nothing: name such a file beside the manifests`,
    );

/** The shipped pack for each kind of file that people keep in a repository. */
const PACKS: readonly (readonly [what: string, pack: string, types: readonly FileType[]])[] = [
  ['Dockerfile', 'dockerfile', ['dockerfile']],
  ['pipeline file', 'pipelines', ['github-workflow', 'gitlab-ci']],
];

/** Counts the Dockerfiles and pipelines of a searched folder that no loaded rule evaluates, and names the pack that would. */
export function unevaluatedFiles(
  { searched }: ReadSources,
  policies: readonly Pick<Policy, 'rules'>[],
): readonly string[] {
  const closed = listed(searched?.leftOut ?? []).filter(
    ({ reason }) => reason === 'name' || reason === 'hidden',
  );
  const paths = [...closed.map(({ path }) => path), ...(searched?.others ?? []).map(({ name }) => name)];
  const [found, loaded] = [paths.map(fileTypeOfName), typesOf(policies)];
  return PACKS.flatMap(([what, pack, types]) => {
    const count = found.filter((type) => types.some((one) => one === type) && !loaded.has(type)).length;
    return count === 0 ? [] : [`${plural(count, what)} not checked: add the pack "${pack}" (--pack ${pack})`];
  });
}

const typesOf = (policies: readonly Pick<Policy, 'rules'>[]): Types =>
  new Set(policies.flatMap(({ rules }) => rules.flatMap((rule) => rule.fileTypes ?? [])));

const typeOf = (source: Source): FileType | undefined =>
  fileTypeOfName(source.name) ?? fileTypeOfText(source.bytes);

const isWanted = (source: Source, types: Types): boolean => types.has(typeOf(source));

/** Sets the file type of a document. A Kubernetes object never gets one, whatever its file is called, because somebody could apply it. */
function typed(document: Document, types: Types): Document {
  if (document.id !== undefined) return document;
  const fileType = fileTypeOfName(document.file) ?? fileTypeOfValue(document.value);
  return fileType !== undefined && types.has(fileType) ? { ...document, fileType } : document;
}

/** A tool writes these files, so an empty one means that the tool failed. */
const GENERATED: Types = new Set<FileType>(['gitlab-report', 'terraform-plan']);

function documentsOf(source: Source, types: Types, reader: YamlReader): readonly Document[] {
  if (isDockerfile(source) && types.has('dockerfile')) return [readDockerfile(source)];
  try {
    const documents = readDocuments([source], reader).map((document) => typed(document, types));
    return documents.filter(({ fileType }) => fileType !== undefined);
  } catch (error) {
    const isEmpty = error instanceof EngineError && error.code === 'INPUT_EMPTY';
    if (isEmpty && !GENERATED.has(fileTypeOfName(source.name))) return [];
    throw error;
  }
}

/** Parses the wanted files among `others` (files without Kubernetes objects) and `leftOut` (skipped paths), and moves them to `sources`. */
function foundFiles(inputs: ReadSources, types: Types, reader: YamlReader): EvaluatedObjects {
  if (inputs.searched === undefined) return { inputs, all: [], unread: [] };
  const searched = withOpened(inputs.searched, types);
  const sources = new Map(inputs.sources.map((source) => [source.name, source]));
  const all: Document[] = [];
  const unread: EngineError[] = [];
  for (const source of searched.others) {
    if (sources.has(source.name) || !isWanted(source, types)) continue;
    try {
      const documents = documentsOf(source, types, reader);
      if (documents.length === 0) continue;
      for (const document of documents) all.push(document);
    } catch (error) {
      if (!(error instanceof EngineError && error.code.startsWith('INPUT_'))) throw error;
      unread.push(error);
    }
    sources.set(source.name, source);
  }
  const others = searched.others.filter(({ name }) => !sources.has(name));
  return {
    inputs: { ...inputs, sources: [...sources.values()], searched: { ...searched, others } },
    all,
    unread,
  };
}

/** Opens the wanted files that the search left out for their name, or because their folder is hidden. */
function withOpened(searched: FolderSearchResult, types: Types): FolderSearchResult {
  const { wanted = [], leftOut = [] } = Object.groupBy(listed(searched.leftOut), (one) =>
    types.has(fileTypeOfName(one.path)) && mayOpen(one) ? 'wanted' : 'leftOut',
  );
  return {
    ...searched,
    leftOut,
    others: [...searched.others, ...wanted.map(({ path }) => readSource(path))],
  };
}

/** Replaces the hidden folders of GitHub and GitLab with their files. */
const listed = (leftOut: readonly LeftOut[]): readonly LeftOut[] =>
  leftOut.flatMap(
    (one): readonly LeftOut[] => one.list?.().map((path) => ({ path, reason: 'hidden' })) ?? [one],
  );

/**
 * Whether a skipped path is safe to read. The search never examined files with other extensions, so one may be a pipe or a link out of the
 * folder.
 */
const mayOpen = ({ path, reason }: LeftOut): boolean =>
  reason === 'hidden' || (reason === 'name' && attempt(path, () => lstatSync(path)).isFile());
