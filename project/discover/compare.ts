// SPDX-License-Identifier: Apache-2.0
// Checks whether a signed record covers exactly the objects of some manifests, for `verify record --manifests`. The record holds only a
// digest, which depends on how the files were read. So this file tries today's way of reading first, then those of older releases.
import { hash } from 'node:crypto';
import type { CustomKind } from '../../engine/config/project.ts';
import { EngineError, type Source } from '../../engine/index.ts';
import type { Document } from '../../engine/manifest/index.ts';
import { inNamespace, scopesOf } from '../../engine/record/listable.ts';
import { type FindList, objectsOf, writeListing } from '../../engine/record/listing.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import type { Check } from '../../engine/record/prove.ts';
import { type ListSetOptions, listSet, type ObjectSet } from '../../engine/record/set.ts';
import { readManifests } from '../files/manifests.ts';
import { nameForRecord, nothingIn, objectsIn, othersIn } from './documents.ts';
import { type PathSearchOptions, plain, readAll, readPath, searchWorkingFolder } from './paths.ts';
import { type ManifestReadOptions, onlyNamespace, type RenderedFor } from './settings.ts';
import type { ReadSources } from './sources.ts';

/** The subjects of a record. A decision record has one: the listing of its objects. */
export type Subjects = readonly { readonly digest: Readonly<Record<string, string>> }[];

/** A path, or a text that is in memory. */
export type ManifestInput = string | Source;

export interface RecordComparison {
  /** How folders are searched (`looking`), and how charts and overlays are rendered (`reading`). */
  readonly looking: PathSearchOptions;
  readonly reading: ManifestReadOptions;
  /** The custom resource kinds that the Project declares. They decide which objects need a namespace. */
  readonly stated: readonly CustomKind[] | undefined;
  /** The paths that are compared. `checkManifests` sets them. */
  readonly paths?: readonly string[];
  /** The progress counts the files first, and then the objects. */
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
}

/** The environment of a record: the Project's declaration, or else the name and namespaces in the record. */
export function environmentOfRecord(
  { scope: { environment: name, namespaces } }: Pick<DecisionPredicate, 'scope'>,
  declared: readonly RenderedFor[] = [],
): RenderedFor | undefined {
  if (name === undefined) return undefined;
  const own = declared.find((one) => one.name === name);
  return own ?? { name, ...(namespaces === undefined ? {} : { namespaces }) };
}

/**
 * The subjects to compare manifests with. Deletes and a heading have no manifests, so a record with them is compared by a listing of only its
 * applied objects.
 * @throws {EngineError} RECORD_LIST
 */
export function appliedSubjects(
  { phase, scope, set }: DecisionPredicate,
  signed: Subjects,
  lists: FindList,
): Subjects {
  const hasMore = set.heading !== undefined || (phase === 'check' && scope.operations.includes('DELETE'));
  if (!hasMore) return signed;
  return [{ digest: { sha256: hash('sha256', writeListing({ objects: objectsOf(set, lists).objects })) } }];
}

/**
 * Compares manifests with the signed digest, and returns a check whose `holds` says whether they match. The paths are first searched and
 * rendered as `check` does, then read as plain files. A match in either way proves that the objects are the same.
 * @throws {EngineError} INPUT_* | RENDER_* if nothing matches, and the manifests cannot be read as `check` reads them
 */
export async function checkManifests(
  given: readonly ManifestInput[],
  subjects: Subjects,
  comparison: RecordComparison,
): Promise<Check> {
  const how = { ...comparison, paths: given.filter((one) => typeof one === 'string') };
  const signed = subjects.length === 1 ? subjects[0]?.digest['sha256'] : undefined;
  const paths = [...new Set(given)];
  const searched = await tried(async () =>
    listed(await readAll(paths, how.looking, how.reading), signed, how),
  );
  if (!(searched instanceof EngineError) && searched.holds) return checkOf(searched);
  // Older releases read every file as it is, without rendering or searching folders.
  const quiet = { ...how, onProgress: undefined };
  const files = await tried(async () => listed(plain(await filesOf(paths, how)), signed, quiet));
  if (!(files instanceof EngineError) && files.holds) return checkOf(files);
  if (searched instanceof EngineError) throw searched;
  return checkOf(searched, await reasonOf(paths, searched, { signed, how: quiet }));
}

/** The objects of one way of reading. */
interface ObjectListing {
  readonly inputs: ReadSources;
  /** The files and renderings that have objects. */
  readonly files: ReadonlySet<string>;
  readonly set: ObjectSet;
  /** Whether the record has this set. */
  readonly holds: boolean;
}

const checkOf = ({ set: { entries, digest }, holds }: ObjectListing, reason = ''): Check => ({
  name: 'manifests',
  holds,
  detail: `${entries.length} objects, set digest sha256:${digest}${holds ? '' : ` does not match the record${reason}`}`,
});

async function tried<T>(read: () => Promise<T>): Promise<T | EngineError> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof EngineError && /^(?:INPUT|RENDER)_/.test(error.code)) return error;
    throw error;
  }
}

async function filesOf(
  given: readonly ManifestInput[],
  { reading }: RecordComparison,
): Promise<readonly Source[]> {
  const paths = given.filter((one) => typeof one === 'string');
  return [...(await readManifests(paths, reading.stdin)), ...given.filter((one) => typeof one !== 'string')];
}

/** Parses the objects, and compares each variant from `setsOf` with the `signed` digest. Without a match, it returns the first variant. */
function listed(inputs: ReadSources, signed: string | undefined, how: RecordComparison): ObjectListing {
  const { reader } = how.reading;
  const { documents, unread } = objectsIn(inputs, reader, how.onProgress);
  const [fault] = unread;
  if (fault !== undefined) throw fault;
  const others = inputs.searched?.others ?? [];
  const files = new Set(documents.map(({ file }) => file));
  let usual: ObjectSet | undefined;
  for (const set of setsOf(documents, others, how)) {
    const digest = digestsOf(set).find((one) => one === signed);
    if (digest !== undefined) return { inputs, files, set: { ...set, digest }, holds: true };
    usual ??= set;
  }
  if (usual === undefined) throw nothingIn(inputs);
  return { inputs, files, set: usual, holds: false };
}

/**
 * The variants to try: with the namespace that `check` would fill in, without it, and with the non-Kubernetes files that Conftest rules
 * evaluate.
 */
function* setsOf(
  documents: readonly Document[],
  others: readonly Source[],
  { stated, onProgress, paths = [], reading: { reader, settings, environment } }: RecordComparison,
): Generator<ObjectSet> {
  const scopes = scopesOf(documents, { stated });
  const namespace = settings.namespace ?? onlyNamespace(environment) ?? 'default';
  const placed = inNamespace(documents, namespace, scopes);
  if (documents.length > 0) yield* namings(placed, paths, { onProgress });
  if (documents.length > 0 && settings.namespace === undefined) yield* namings(documents, paths);
  if (others.length > 0) yield* namings([...placed, ...othersIn(others, reader)], paths);
}

/**
 * Yields the set with today's portable paths for non-Kubernetes files, then with older records' absolute paths if those differ. The
 * argument `false` says that the objects are applied, not deleted.
 */
function* namings(
  documents: readonly Document[],
  paths: readonly string[],
  how?: ListSetOptions,
): Generator<ObjectSet> {
  nameForRecord(documents, paths);
  yield listSet(documents, false, how);
  if (documents.every(({ file, recordedFile = file }) => recordedFile === file)) return;
  for (const document of documents) Object.assign(document, { recordedFile: document.file });
  yield listSet(documents, false);
}

/** The digest of a set, and its digest without repeated objects. A record lists each object once, but `render` may print one twice. */
function digestsOf({ digest, listing }: ObjectSet): readonly string[] {
  const lines = listing.split(/(?<=\n)/);
  const unique = new Set(lines);
  return unique.size === lines.length ? [digest] : [digest, hash('sha256', [...unique].join(''))];
}

/** A hint on why the digest may differ although nothing has changed. Empty if there is no likely reason. */
async function reasonOf(
  given: readonly ManifestInput[],
  { inputs, files }: ObjectListing,
  { signed, how }: { readonly signed: string | undefined; readonly how: RecordComparison },
): Promise<string> {
  const [folder] = given;
  if (inputs.searched !== undefined && given.length === 1 && typeof folder === 'string') {
    const found = searchWorkingFolder(folder, how.looking);
    const around = await tried(async () => listed(await readPath(found, how.reading), signed, how));
    if (!(around instanceof EngineError) && around.holds) return withoutHidden(files, around.files);
  }
  return inputs.sources.some(({ origins }) => origins !== undefined)
    ? '; if the check had flags such as --values, render with them first (countersign render PATH … > rendered.yaml) and compare rendered.yaml'
    : '';
}

/** Names the files that `check` without a path skips but `check .` reads. The record does not cover them, so the user must exclude them. */
function withoutHidden(files: ReadonlySet<string>, around: ReadonlySet<string>): string {
  const [first, ...more] = [...files].filter((file) => !around.has(file));
  if (first === undefined) return '';
  const rest = more.length === 0 ? '' : ` and ${more.length} more`;
  return `: it does not cover ${JSON.stringify(first)}${rest}, which a check without a path leaves out (--exclude leaves them out here)`;
}
