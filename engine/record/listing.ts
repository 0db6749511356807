// SPDX-License-Identifier: Apache-2.0
// Writes and reads `set.txt`, the listing of the objects that a decision covers: one line with a digest and an id for each object. The
// record of a small set lists the objects itself. The record of a large set has only the digest of the listing, which is stored separately.
// A listing of version 2 begins with a heading, so its digest also covers the application and the revision.
import { hash } from 'node:crypto';
import { EngineError } from '../error.ts';

/** The predicate type of the record of a large set. */
export const LARGE_PREDICATE_TYPE = 'https://countersign.dev/attestation/deployment-decision/v2';

/** A digest in the form of in-toto, in lower-case hex. */
export interface Sha256 {
  readonly sha256: string;
}

/** The first lines of a listing of version 2. Such a set lets only the objects go that it lists as deletes. */
export interface SetHeading {
  readonly application?: string;
  readonly revision?: string;
}

/** A set whose objects are all in the record. */
export interface SmallSet {
  readonly digest: Sha256;
  readonly heading?: SetHeading;
  readonly objects: readonly {
    readonly id: string;
    readonly apiVersion: string;
    readonly digest: Sha256;
  }[];
  readonly deletes?: readonly string[];
}

/** A set whose objects are only in `set.txt`. `objectsOf` reads them. */
export interface LargeSet {
  /** SHA-256 of `set.txt`. */
  readonly digest: Sha256;
  readonly heading?: SetHeading;
  readonly counts: { readonly objects: number; readonly deletes: number };
}

export type RecordedSet = SmallSet | LargeSet;

/** Finds a list by its SHA-256 (hex). Returns undefined if it is missing. */
export type FindList = (digest: string) => string | undefined;

/** The objects of a set, by their ids. */
export interface ListedObjects {
  readonly objects: readonly { readonly id: string; readonly digest: Sha256 }[];
  /** The ids of objects that are to be deleted. */
  readonly deletes?: readonly string[];
  /** Absent in version 1. */
  readonly heading?: SetHeading;
}

/** A heading with its fields in canonical order, and without those that have no value. */
export const headingOf = ({
  application,
  revision,
}: { readonly [field in keyof SetHeading]: string | undefined }): SetHeading => ({
  ...(application !== undefined && { application }),
  ...(revision !== undefined && { revision }),
});

/** The lines of a heading. Empty for version 1, which has none. */
export const writeHeading = (heading: SetHeading | undefined): string =>
  heading === undefined
    ? ''
    : Object.entries({ version: 2, ...headingOf(heading) })
        .map(([field, value]) => `${field}  ${value}\n`)
        .join('');

/** Writes `set.txt` for these objects. */
export function writeListing({ objects, deletes = [], heading }: ListedObjects): string {
  const lines = [
    ...objects.map(({ id, digest }) => ({ id, digest: digest.sha256 })),
    ...deletes.map((id) => ({ id, digest: '-' })),
  ];
  return (
    writeHeading(heading) +
    lines
      .sort((a, b) => Buffer.compare(Buffer.from(a.id), Buffer.from(b.id)) || (a.digest < b.digest ? -1 : 1))
      .map(({ id, digest }) => `${digest}  ${id}\n`)
      .join('')
  );
}

const LINE = /^(?:([0-9a-f]{64})|-) {2}(.+)$/u;
const HEADING = /^version {2}2\n(?:application {2}([^\n]+)\n)?(?:revision {2}([^\n]+)\n)?/;

/** Reads `set.txt`. Returns undefined if a line has another form. */
export function readListing(
  text: string,
): (ListedObjects & { readonly deletes: readonly string[] }) | undefined {
  const [head = '', application, revision] = HEADING.exec(text) ?? [];
  const objects: ListedObjects['objects'][number][] = [];
  const deletes: string[] = [];
  const lines = text.slice(head.length).split('\n');
  if (lines.pop() !== '') return undefined;
  for (const line of lines) {
    const [, sha256, id] = LINE.exec(line) ?? [];
    if (id === undefined) return undefined;
    if (sha256 === undefined) deletes.push(id);
    else objects.push({ id, digest: { sha256 } });
  }
  return { objects, deletes, ...(head !== '' && { heading: headingOf({ application, revision }) }) };
}

/** Whether the objects of a set are only in its listing. */
export const isLarge = (set: RecordedSet): set is LargeSet => 'counts' in set;

/**
 * Returns `set.txt` of a recorded set.
 * @throws {EngineError} RECORD_LIST if the listing of a large set is missing, or is not the one that was signed
 */
export const listingOf = (set: RecordedSet, find: FindList): string =>
  isLarge(set) ? findListing(set, find) : writeListing(set);

/**
 * Returns the objects of a recorded set. A missing listing is an error and never an empty list.
 * @throws {EngineError} RECORD_LIST
 */
export function objectsOf(set: RecordedSet, find: FindList): ListedObjects {
  if (!isLarge(set)) return set;
  const listed = readListing(findListing(set, find));
  const { objects, deletes } = set.counts;
  const isCounted = listed?.objects.length === objects && listed.deletes.length === deletes;
  if (isCounted && writeHeading(listed.heading) === writeHeading(set.heading)) return listed;
  throw new EngineError(
    'RECORD_LIST',
    `the listing does not have the ${isCounted ? 'heading' : describeSetSize(set)} that the record states`,
  );
}

/** The number of objects in a set, such as `20000 objects, 3 to be deleted`. */
export function describeSetSize(set: RecordedSet): string {
  const [objects, deletes] = isLarge(set)
    ? [set.counts.objects, set.counts.deletes]
    : [set.objects.length, set.deletes?.length ?? 0];
  return `${objects} objects${deletes === 0 ? '' : `, ${deletes} to be deleted`}`;
}

const findListing = (set: LargeSet, find: FindList): string =>
  listFor(set.digest, describeSetSize(set), find);

/**
 * Finds a list that a record names by its digest.
 * @param what the content of the list for the message, such as `20000 objects`
 * @throws {EngineError} RECORD_LIST
 */
export function listFor({ sha256 }: Sha256, what: string, find: FindList): string {
  const text = find(sha256);
  if (text !== undefined && hash('sha256', text) === sha256) return text;
  const fault = text === undefined ? 'missing' : 'not the one that was signed';
  throw new EngineError('RECORD_LIST', `the list of ${what} is ${fault}: sha256:${sha256}`, {
    hint: 'keep FILE.set.txt beside the record; a ledger has it in the folder "sets" of the state folder',
  });
}
