// SPDX-License-Identifier: Apache-2.0
// Writes and reads a change bundle: the files that carry an approved change from the pipeline to the webhook. The record signs the listing
// (`set.txt`), and the listing has the digest of each object.
import { hash } from 'node:crypto';
import { bytewise } from '../../../base/text.ts';
import { ARCHIVE_LIMITS, type ArchiveLimits } from '../../archive/limits.ts';
import { EngineError } from '../../error.ts';
import { objectId } from '../../evaluate/decide/finding.ts';
import type { Document } from '../../manifest/index.ts';
import { readListing, type SetHeading } from '../../record/listing.ts';
import { normalFormOf } from '../../record/normal.ts';
import { isSecret } from '../../record/secret.ts';
import { isListed, objectOf } from '../../record/set.ts';
import type { ApprovedObject } from './set.ts';

/** The files of a change bundle by their relative paths, with `/` between folders. */
export type ChangeFiles = ReadonlyMap<string, Uint8Array>;

export const RECORD_FILE = 'record.json';
export const LISTING_FILE = 'set.txt';
/** One line for each object, in the order of the listing. One file for all keeps a set of 20,000 objects cheap to move. */
export const OBJECTS_FILE = 'objects.jsonl';
export const STATEMENTS_FOLDER = 'statements';

/** Generated objects are very much alike, so they compress better than policies do. */
export const CHANGE_LIMITS: ArchiveLimits = { ...ARCHIVE_LIMITS, maxEntries: 2_000, maxRatio: 1_000 };
const MAX_STATEMENTS = 500;
const STATEMENT = /^statements\/[\w-][\w.-]*\.json$/;

/** Whether a change bundle may have a file of this path. */
export const isChangePath = (path: string): boolean =>
  path === RECORD_FILE || path === LISTING_FILE || path === OBJECTS_FILE || STATEMENT.test(path);

export interface ChangeBundleInput {
  /** `set.txt` of the evaluation. */
  readonly listing: string;
  /** The evaluated objects, each in its namespace. */
  readonly documents: readonly Document[];
  /** The signed record: a Sigstore bundle as JSON. */
  readonly record: Uint8Array;
  /** The signed statements that the record rests on. */
  readonly statements: readonly Uint8Array[];
}

/**
 * Makes the files of a change bundle. Objects are written in their normal form: canonical JSON, without the values of Secrets.
 * @throws {EngineError} INPUT_SHAPE as `refuseUnbundled` does; INPUT_TOO_LARGE
 */
export function changeFilesOf({ listing, documents, record, statements }: ChangeBundleInput): ChangeFiles {
  refuseUnbundled(documents);
  const lines = documents
    .filter(isListed)
    .map((document) => ({ id: objectId(objectOf(document)), json: normalFormOf(document) }))
    .sort((a, b) => bytewise(a.id, b.id))
    .flatMap(({ json }) => [json, NEWLINE]);
  const files = new Map([
    [RECORD_FILE, record],
    [LISTING_FILE, Buffer.from(listing)],
    [OBJECTS_FILE, Buffer.concat(lines)],
    ...statements.map(
      (bytes) => [`${STATEMENTS_FOLDER}/${hash('sha256', bytes).slice(0, 16)}.json`, bytes] as const,
    ),
  ]);
  if (!isTooLarge(files)) return files;
  throw new EngineError('INPUT_TOO_LARGE', `the change bundle would be larger than ${MAX_MIB} MiB`, {
    hint: 'split the objects into several applications',
  });
}

const MAX_MIB = CHANGE_LIMITS.maxBytes / 2 ** 20;
const isTooLarge = (files: ChangeFiles): boolean =>
  [...files.values()].reduce((sum, { length }) => sum + length, 0) > CHANGE_LIMITS.maxBytes;

const NEWLINE = Buffer.from('\n');
const OF_SECRETS = new Set('apiVersion kind metadata type immutable data stringData sops'.split(' '));

/**
 * Refuses documents that may hold secret values that the normal form does not remove: a file that is not a Kubernetes object, and a Secret with a
 * misspelt field.
 * @throws {EngineError} INPUT_SHAPE
 */
export function refuseUnbundled(documents: readonly Document[]): void {
  for (const document of documents.filter(isListed)) {
    const { id, file, line } = document;
    const location = { file, line, column: 1 };
    if (id === undefined)
      throw new EngineError('INPUT_SHAPE', 'a change bundle can hold only Kubernetes objects', {
        hint: 'name only the manifests, or leave this file out with --exclude',
        location,
      });
    const value = id.kind === 'Secret' ? document.value : null;
    const odd = isSecret(value) ? Object.keys(value).find((key) => !OF_SECRETS.has(key)) : undefined;
    if (odd !== undefined)
      throw new EngineError(
        'INPUT_SHAPE',
        `Secret ${JSON.stringify(id.name)} has the unknown field ${JSON.stringify(odd)}`,
        {
          hint: 'correct or remove the field: a change bundle would publish its content',
          location,
        },
      );
  }
}

/** The content of a change bundle. Nothing of it is proved yet. */
export interface ChangeContent {
  readonly record: Uint8Array;
  readonly listing: string;
  /** SHA-256 (hex) of the listing. */
  readonly digest: string;
  /** Every object of the listing. One that does not match its line has no content. */
  readonly objects: ReadonlyMap<string, ApprovedObject>;
  readonly deletes: ReadonlySet<string>;
  readonly heading?: SetHeading;
  readonly statements: readonly { readonly name: string; readonly bytes: Uint8Array }[];
  /** Why the objects are not those of the listing; undefined if they are. */
  readonly mismatch: string | undefined;
}

/** Reads the files of a change bundle and compares each object with the listing. @throws {EngineError} CHANGE_SHAPE */
export function readChangeContent(files: ChangeFiles): ChangeContent {
  const file = (name: string): Buffer => {
    const bytes = files.get(name);
    if (bytes === undefined) throw notAChangeBundle(`${name} is missing`);
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  };
  const [record, listing, objects] = [file(RECORD_FILE), file(LISTING_FILE), file(OBJECTS_FILE)];
  const statements = [...files].flatMap(([name, bytes]) => (STATEMENT.test(name) ? [{ name, bytes }] : []));
  if (statements.length > MAX_STATEMENTS)
    throw notAChangeBundle(`it has more than ${MAX_STATEMENTS} statements`);
  if (isTooLarge(files)) throw notAChangeBundle(`it is larger than ${MAX_MIB} MiB`);
  const listed = readListing(listing.toString());
  if (listed === undefined) throw notAChangeBundle(`${LISTING_FILE} is not the listing of a set`);
  return {
    ...{ record, statements },
    listing: listing.toString(),
    digest: hash('sha256', listing),
    deletes: new Set(listed.deletes),
    ...(listed.heading && { heading: listed.heading }),
    ...matched(listed.objects, objects),
  };
}

/** Pairs each line of objects.jsonl with the listing's entry at the same position, and compares their digests. */
function matched(
  listed: NonNullable<ReturnType<typeof readListing>>['objects'],
  lines: Buffer,
): Pick<ChangeContent, 'objects' | 'mismatch'> {
  const objects = new Map<string, ApprovedObject>();
  let mismatch: string | undefined;
  let start = 0;
  for (const { id, digest } of listed) {
    const end = lines.indexOf(NEWLINE, start);
    const json = lines.subarray(start, Math.max(start, end));
    start = end < 0 ? lines.length : end + 1;
    const isSame = hash('sha256', json) === digest.sha256;
    if (!isSame) mismatch ??= `object ${JSON.stringify(id)} in its bundle is not the one that was signed`;
    if (objects.has(id)) mismatch ??= `it lists ${JSON.stringify(id)} twice`;
    objects.set(id, { digest: digest.sha256, json: isSame ? json : new Uint8Array() });
  }
  if (start < lines.length) mismatch ??= 'its bundle has more objects than were signed';
  return { objects, mismatch };
}

export const notAChangeBundle = (why: string): EngineError =>
  new EngineError('CHANGE_SHAPE', `this is not a change bundle: ${why}`, {
    hint: 'countersign check --record FILE --bundle DIR writes one',
  });
