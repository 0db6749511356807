// SPDX-License-Identifier: Apache-2.0
// `GET /v1/records/search`: the signed records that `countersign records` and `explain` select. It uses the ledger's own search index, so a
// command finds the same records here as in the ledger's files.
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type LedgerReader,
  type LedgerRow,
  openLedgerReader,
  type SearchPage,
  type SearchQuery,
  type SearchTerm,
} from '../../attest/index.ts';
import { keptCheckpoint, type SignedCheckpoint } from '../../attest/ledger/reading/reader.ts';
import { textAt } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { MIB } from '../../base/units.ts';
import { listingOf } from '../../engine/record/listing.ts';
import { readDecision } from '../../engine/record/predicate.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';
import { listsIn } from '../../project/ledger/lists.ts';
import { openLedgerSearch } from '../../project/ledger/search.ts';
import { searchingLists } from '../../reports/ledger/artefacts.ts';
import { isFreshId } from '../decisions/index.ts';
import {
  choiceIn,
  numberIn,
  type Reply,
  refuseUnknown,
  type Scope,
  type Site,
  textIn,
  timeIn,
  UiError,
  type Visit,
} from '../site/index.ts';
import { requireCurrent } from './current.ts';

const PARAMETERS = ['terms', 'from', 'to', 'before', 'limit', 'entry', 'checkpoint', 'listing'];
const MOST_RECORDS = 250;
const MOST_BYTES = 8 * MIB;
/** A record becomes readable about a second after its denial was printed. */
const [TRIES, PAUSE_MS] = [10, 250];

export async function searchRecords(site: Site, { query, visitor: { scope } }: Visit): Promise<Reply> {
  refuseUnknown(query, PARAMETERS);
  const [entry, hasListing] = [numberIn(query, 'entry'), choiceIn(query, 'listing', ['true']) !== undefined];
  const reader = await openLedgerReader(await site.rows());
  const page =
    entry === undefined
      ? await pageOf(site, reader, queryOf(query, scope))
      : { rows: await reader.rows.entries(entry, entry + 1) };
  await requireCurrent(site);
  const records: object[] = [];
  let [bytes, next] = [0, page.next];
  for (const row of page.rows.filter((one) => isVisible(site, scope, one))) {
    const record = await reader.bundle(row, await checkpointIn(query, reader, row));
    const listing =
      hasListing && entry !== undefined
        ? listingOf(readDecision(row.payload).set, listsIn(site.place.state))
        : undefined;
    records.push({ entry: row.number, record, listing });
    bytes += row.payload.length;
    if (bytes < MOST_BYTES) continue;
    next = row.number;
    break;
  }
  return { kind: 'json', value: { records, next } };
}

/** The web UI's index decides who sees a record, as on all other routes. */
function isVisible({ records }: Site, scope: Scope, { number, payload }: LedgerRow): boolean {
  if (scope === 'all') return true;
  const [indexed] = records.list({ scope }, { limit: 1, before: number + 1 }).records;
  return indexed?.entry === number && indexed.digest === digestOfStatement(payload);
}

async function pageOf({ place, host }: Site, reader: LedgerReader, query: SearchQuery): Promise<SearchPage> {
  const search = searchingLists(await openLedgerSearch(reader.rows, place.state), listsIn(place.state));
  const isFresh = query.terms.flat().some(({ name, value }) => name === 'id' && isFreshId(value, host.now()));
  try {
    for (let tries = 1; ; tries++) {
      await search.catchUp();
      const page = await search.page(query);
      if (page.rows.length > 0 || !isFresh || tries === TRIES) return page;
      await sleep(PAUSE_MS);
    }
  } finally {
    search.close();
  }
}

function queryOf(query: URLSearchParams, scope: Scope): SearchQuery {
  const terms: unknown = parseStrict(Buffer.from(textIn(query, 'terms') ?? '[]'))?.value;
  if (!isTerms(terms))
    throw new UiError(
      'UI_REQUEST',
      'the parameter "terms" must be lists of terms in JSON',
      'for example [[{"name":"verdict","value":"deny"}]]',
    );
  const [from, to, before] = [
    timeIn(query, 'from', 'start'),
    timeIn(query, 'to', 'end'),
    numberIn(query, 'before'),
  ];
  return {
    // Without the scope among the terms, `next` would show that a hidden record matches.
    terms: scope === 'all' ? terms : [...terms, scope.map((value) => ({ name: 'environment', value }))],
    ...(from !== undefined && { from }),
    ...(to !== undefined && { to }),
    ...(before !== undefined && { before }),
    limit: Math.min(numberIn(query, 'limit', { least: 1 }) ?? 50, MOST_RECORDS),
  };
}

const isTerm = (value: unknown): boolean =>
  textAt(value, 'name') !== undefined && textAt(value, 'value') !== undefined;

const isTerms = (value: unknown): value is readonly (readonly SearchTerm[])[] =>
  Array.isArray(value) && value.every((list) => Array.isArray(list) && list.every(isTerm));

async function checkpointIn(
  query: URLSearchParams,
  reader: LedgerReader,
  { number }: LedgerRow,
): Promise<SignedCheckpoint | undefined> {
  const note = textIn(query, 'checkpoint');
  if (note === undefined) return undefined;
  const checkpoint = note === 'newest' ? await reader.newest() : keptCheckpoint(note, reader);
  if (checkpoint !== undefined && number < checkpoint.size) return checkpoint;
  throw new UiError(
    'UI_REQUEST',
    `the checkpoint is of another ledger, or does not cover entry ${number}`,
    'name a checkpoint of this ledger that was signed after the record',
  );
}
