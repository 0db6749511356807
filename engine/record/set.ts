// SPDX-License-Identifier: Apache-2.0
// Lists the objects of a change as a set. The digest of this listing (`set.txt`) is the value that people approve and records sign.
import { hash } from 'node:crypto';
import { bytewise } from '../../base/text.ts';
import { EngineError } from '../error.ts';
import { type FindingObject, objectId } from '../evaluate/decide/finding.ts';
import { type Document, refuseUnlistable } from '../manifest/index.ts';
import { groupOf } from '../schema/table.ts';
import { type SetHeading, writeHeading } from './listing.ts';
import { readObject } from './normal.ts';
import { isUnnamedTest } from './unpinned.ts';

const OWN_GROUP = 'countersign.dev';

/** One line of a set listing. */
interface SetEntry {
  readonly id: string;
  readonly apiVersion: string;
  /** SHA-256 (hex) of the object in normal form; absent for an object that is to be deleted. */
  readonly digest?: string;
}

/** The objects of one change and the listing (`set.txt`) whose SHA-256 is the set digest. */
export interface ObjectSet {
  readonly entries: readonly SetEntry[];
  /** Absent in version 1 of the listing. */
  readonly heading?: SetHeading;
  readonly listing: string;
  /** SHA-256 (hex) of `listing`. */
  readonly digest: string;
}

/** The object of a document for findings and listings. A document that is not a Kubernetes object is named by its file and position. */
export function objectOf(document: Document): FindingObject {
  return (
    document.id ?? {
      apiVersion: '',
      kind: '',
      name: `${document.recordedFile ?? document.file}#${document.index}${document.pointer}`,
    }
  );
}

/** Options for listing a set. */
export interface ListSetOptions {
  /** Called after each document with the number of documents that are listed so far. */
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
  /** Whether the digest of each object is cached for later calls. Default: true. */
  readonly shouldCache?: boolean;
  /** Objects that are to be deleted, beside the others. */
  readonly deletes?: readonly Document[] | undefined;
  /** Makes it a listing of version 2. */
  readonly heading?: SetHeading | undefined;
}

/**
 * Lists the objects of a change in lines `<hex>  <id>` (`-  <id>` for a delete), ordered by the bytes of the id. An object that occurs twice
 * is listed twice, so that a listing never hides one; a record refuses it (`refuseDuplicates`). Objects of the group `countersign.dev`
 * describe the set and are not listed. Neither are files such as pipelines and scan reports, or test hooks with random names.
 * @throws {EngineError} INPUT_SHAPE if the name of an object could forge a line
 */
export function listSet(
  documents: readonly Document[],
  isDelete: boolean,
  { onProgress, shouldCache = true, deletes = [], heading }: ListSetOptions = {},
): ObjectSet {
  documents.forEach(refuseUnlistable);
  deletes.forEach(refuseUnlistable);
  const entries = documents
    .filter(isListed)
    .map((document, index): SetEntry => {
      const entry = entryOf(document);
      const listed = isDelete ? entry : { ...entry, digest: readObject(document, shouldCache).digest };
      onProgress?.(index + 1, documents.length);
      return listed;
    })
    .concat(deletes.filter(isListed).map(entryOf))
    .sort((a, b) => bytewise(a.id, b.id) || ((a.digest ?? '') < (b.digest ?? '') ? -1 : 1));
  return setOfEntries(entries, heading);
}

/** The set of entries that are in order already. Without a heading, its listing has version 1. */
export function setOfEntries(entries: readonly SetEntry[], heading?: SetHeading): ObjectSet {
  const listing =
    writeHeading(heading) + entries.map((entry) => `${entry.digest ?? '-'}  ${entry.id}\n`).join('');
  return { entries, ...(heading && { heading }), listing, digest: hash('sha256', listing, 'hex') };
}

function entryOf(document: Document): SetEntry {
  const object = objectOf(document);
  return { id: objectId(object), apiVersion: object.apiVersion };
}

/** Whether a document has a line in the listing. */
export const isListed = (document: Document): boolean =>
  document.fileType === undefined &&
  groupOf(document.id?.apiVersion ?? '') !== OWN_GROUP &&
  !isUnnamedTest(document);

/** The digest of an object in its listing. The digest is cached, so that `listSet` does not need the content of the object later. */
export const listedDigest = (document: Document): string | undefined =>
  isListed(document) ? readObject(document).digest : undefined;

/**
 * Refuses a set with two objects of the same id. Only one of them can be applied, so a record cannot list both.
 * @param documents the documents of the set, so that the error can name their files
 * @throws {EngineError} INPUT_DUPLICATE_OBJECT
 */
export function refuseDuplicates(set: ObjectSet, documents: readonly Document[] = []): void {
  const repeated = set.entries.find((entry, index) => index > 0 && set.entries[index - 1]?.id === entry.id);
  if (repeated === undefined) return;
  const kinds = new Set(
    set.entries.flatMap(({ id, digest }) => (id === repeated.id ? [digest === undefined] : [])),
  );
  if (kinds.size > 1)
    throw new EngineError(
      'INPUT_DUPLICATE_OBJECT',
      `object ${JSON.stringify(repeated.id)} is both applied and deleted`,
      {
        hint: 'remove it from the manifests, or from the files of --delete',
      },
    );
  const files = new Set(documents.filter((one) => entryOf(one).id === repeated.id).map(({ file }) => file));
  const where = files.size === 0 ? '' : `: in ${[...files].map((file) => JSON.stringify(file)).join(', ')}`;
  throw new EngineError(
    'INPUT_DUPLICATE_OBJECT',
    `object ${JSON.stringify(repeated.id)} is in the set more than once${where}`,
    {
      hint: 'a record lists each object once: remove one of them, or check them in two runs',
    },
  );
}
