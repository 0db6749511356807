// SPDX-License-Identifier: Apache-2.0
// For `approve` and `reject`: finds in the ledger the version of each object that was allowed last, so that the signer sees what a set
// changes.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type LedgerReader,
  type LedgerRow,
  openInputs,
  openLedgerReader,
  type Trust,
  verifyRecord,
} from '../../../attest/index.ts';
import { codeOf, messageOf } from '../../../base/error.ts';
import { oneLine } from '../../../base/escape/log.ts';
import { objectId } from '../../../engine/index.ts';
import type { JsonValue } from '../../../engine/manifest/index.ts';
import { objectsOf } from '../../../engine/record/listing.ts';
import { DECISION_TYPES, type DecisionPredicate, readDecision } from '../../../engine/record/predicate.ts';
import { objectOf } from '../../../engine/record/set.ts';
import { readStoredInputs } from '../../../engine/replay/inputs.ts';
import { listsIn } from '../../../project/ledger/lists.ts';
import { type LedgerLocation, openRows } from '../../../project/ledger/location.ts';
import { isRevoked } from '../../../reports/ledger/revoked.ts';
import { ledgerFromFlags } from '../../ledger/locate.ts';
import { withSearch } from '../../ledger/reading.ts';
import { trustFromFlags } from '../../ledger/trust.ts';
import type { SigningContext } from '../context.ts';

/** An earlier state that a set is compared with. */
export interface EarlierSet {
  /** A description for the reader. */
  readonly title: string;
  /** Digests by object id; `-` marks an object that was to be deleted. */
  readonly objects: ReadonlyMap<string, string>;
  /** Ids of objects that were there and are no longer in the set. */
  readonly gone: readonly string[];
  /** The earlier object, if its inputs were stored. */
  readonly objectOf?: (id: string) => JsonValue | undefined;
}

/** The number of newest records that are searched. */
const MOST_RECORDS = 200;

/**
 * The last allowed versions of these objects, from the Project's ledger or the one in `--state`. Undefined if there is no ledger, or if
 * none of the objects was allowed before.
 * An unreadable ledger only leads to a note: an approval covers the set, not its differences.
 */
export async function allowedBefore(
  ids: readonly string[],
  context: SigningContext,
): Promise<EarlierSet | undefined> {
  const { args, found, io } = context;
  if (!args.has('state') && found.project.ledger === undefined) return undefined;
  const place = ledgerFromFlags(args, found);
  if (place.url === undefined && !existsSync(join(place.state, 'ledger.sqlite3'))) return undefined;
  try {
    const rows = await openRows(place);
    try {
      const given = trustFromFlags(args, { found, state: place.state, now: io.now() });
      return await newestOf(ids, {
        context,
        place,
        reader: await openLedgerReader(rows),
        trust: given.trust,
      });
    } finally {
      await rows.close();
    }
  } catch (error) {
    io.err(
      `note: cannot tell what is in force: ${oneLine(messageOf(error))} [${codeOf(error)}]; use --previous FILE.set.txt to compare with a listing\n`,
    );
    return undefined;
  }
}

interface LedgerSearch {
  readonly context: SigningContext;
  readonly place: LedgerLocation;
  readonly reader: LedgerReader;
  readonly trust: Trust;
}

/** Goes through the verified, unrevoked allows, the newest first, and takes each object's digest from the first record that lists it. */
async function newestOf(ids: readonly string[], ledger: LedgerSearch): Promise<EarlierSet | undefined> {
  const { context, place, reader, trust } = ledger;
  const { environment, io } = context;
  const lists = listsIn(place.state);
  // A record must match each of the inner lists.
  const terms = [
    [{ name: 'environment', value: environment.name }],
    [{ name: 'verdict', value: 'allow' }],
    [{ name: 'phase', value: 'check' }],
  ];
  const rows = await withSearch({ reader, state: place.state, io }, async (search) => {
    const standing: LedgerRow[] = [];
    for (const row of (await search.page({ terms, limit: MOST_RECORDS })).rows)
      if (!(await isRevoked(row, { reader, search, lists, trusted: { trust, now: io.now() } })))
        standing.push(row);
    return standing;
  });
  const objects = new Map<string, string>();
  const by = new Map<string, DecisionPredicate>(); // for each object, the decision that allowed it last
  const wantedIds = new Set(ids);
  let newest: { readonly decided: DecisionPredicate; readonly all: readonly string[] } | undefined;
  for (const row of rows) {
    if (ids.every((id) => objects.has(id))) break;
    const decided = await provedBy(row, ledger);
    if (decided === undefined) continue;
    const listed = objectsOf(decided.set, lists).objects;
    if (!listed.some(({ id }) => wantedIds.has(id))) continue;
    newest ??= { decided, all: listed.map(({ id }) => id) };
    for (const { id, digest } of listed)
      if (!objects.has(id)) {
        objects.set(id, digest.sha256);
        by.set(id, decided);
      }
  }
  if (newest === undefined) return undefined;
  return {
    title: `what was allowed last, at ${newest.decided.time} (record ${newest.decided.id})`,
    objects,
    // Objects that only older records name may have been removed on purpose.
    gone: newest.all.filter((id) => !wantedIds.has(id)),
    objectOf: storedObjects(place.state, by),
  };
}

/** The decision in a record, if it is an allow for this environment and its proof holds with the same trust as in reports. */
async function provedBy(
  row: LedgerRow,
  { context: { environment }, reader, trust }: LedgerSearch,
): Promise<DecisionPredicate | undefined> {
  try {
    const decided = readDecision(row.payload);
    if (decided.scope.environment !== environment.name || decided.verdict !== 'allow') return undefined;
    const bundle = Buffer.from(JSON.stringify(await reader.bundle(row)));
    const options = {
      use: 'record',
      predicateType: DECISION_TYPES,
      environment: environment.name,
    } as const;
    return verifyRecord(bundle, trust, { ...options, at: new Date(decided.time) }).ok ? decided : undefined;
  } catch {
    // Not the record of a decision. Other statements may have the same search terms.
    return undefined;
  }
}

/** Reads objects from the stored inputs, which have no secret values. The inputs of each record are read once. */
function storedObjects(
  state: string,
  by: ReadonlyMap<string, DecisionPredicate>,
): (id: string) => JsonValue | undefined {
  const read = new Map<string, ReadonlyMap<string, JsonValue>>();
  return (id) => {
    const digest = by.get(id)?.inputs?.digest.sha256;
    if (digest === undefined) return undefined;
    const objects = read.get(digest) ?? storedObjectsById(readStoredBytes(state, digest));
    read.set(digest, objects);
    return objects.get(id);
  };
}

function readStoredBytes(state: string, digest: string): Uint8Array | undefined {
  try {
    const inputs = openInputs(state, { create: false });
    try {
      return inputs.get('input', digest);
    } finally {
      inputs.close();
    }
  } catch {
    // Then only the differences are not shown. The digests still tell that an object has changed.
    return undefined;
  }
}

/** The objects in the stored inputs of an evaluation, by their ids. */
export function storedObjectsById(stored: Uint8Array | undefined): ReadonlyMap<string, JsonValue> {
  const documents = stored === undefined ? [] : readStoredInputs(stored).change.documents;
  return new Map(documents.map((document) => [objectId(objectOf(document)), document.value]));
}
