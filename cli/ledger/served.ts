// SPDX-License-Identifier: Apache-2.0
// Reads the records of a server's ledger through `/v1/records/search`. Like those of a local ledger, they are shown without verification.
import { AttestError } from '../../attest/error.ts';
import type { SigstoreBundle } from '../../attest/index.ts';
import { at, textAt } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { LARGE_PREDICATE_TYPE } from '../../engine/record/listing.ts';
import { summarizeStatement } from '../../engine/record/summary.ts';
import { readSource } from '../../project/files/read.ts';
import type { Server } from '../server/server.ts';
import { type RecordRow, type Records, unknownRecord } from './source.ts';

interface FoundRecord {
  readonly entry: number;
  readonly record: SigstoreBundle;
  readonly listing?: string;
}

type Query = Readonly<Record<string, string | number | undefined>>;

export function serverRecords(server: Server): Records {
  const bundles = new WeakMap<RecordRow, SigstoreBundle>();
  const rowOf = ({ entry: number, record }: FoundRecord): RecordRow => {
    const row = { number, payload: Buffer.from(record.dsseEnvelope.payload, 'base64') };
    bundles.set(row, record);
    return row;
  };
  const one = async (entry: number, more: Query = {}): Promise<FoundRecord> => {
    const [found] = (await search(server, { entry, ...more })).records;
    if (found?.entry === entry) return found;
    throw unknownRecord(`the server has no entry ${entry} that you may see`);
  };
  return {
    server,
    async page({ terms, from, to, before, limit }) {
      const rows: RecordRow[] = [];
      const query = { terms: JSON.stringify(terms), from: timeOf(from), to: timeOf(to) };
      let next = before;
      // The server ends a page early if it grows too large.
      do {
        const page = await search(server, { ...query, before: next, limit: limit - rows.length });
        if ((page.next ?? -1) >= (next ?? Number.POSITIVE_INFINITY)) throw malformed();
        rows.push(...page.records.map(rowOf));
        next = page.next;
      } while (next !== undefined && rows.length < limit);
      return { rows, next };
    },
    entry: async (index) => rowOf(await one(index)),
    async bundle(row, over) {
      const checkpoint =
        typeof over === 'object' ? Buffer.from(readSource(over.file).bytes).toString('utf8') : over;
      return (over === undefined && bundles.get(row)) || (await one(row.number, { checkpoint })).record;
    },
    async lists({ number, payload }) {
      const isLarge = summarizeStatement(payload).predicateType === LARGE_PREDICATE_TYPE;
      const { listing } = isLarge ? await one(number, { listing: 'true' }) : {};
      return () => listing;
    },
  };
}

const timeOf = (ms: number | undefined): string | undefined =>
  ms === undefined ? undefined : new Date(ms).toISOString();

async function search(
  server: Server,
  query: Query,
): Promise<{ readonly records: readonly FoundRecord[]; readonly next: number | undefined }> {
  const stated = Object.entries(query).flatMap(([name, value]): [string, string][] =>
    value === undefined ? [] : [[name, String(value)]],
  );
  const body = await server.call({
    path: `/v1/records/search?${new URLSearchParams(stated)}`,
    resultName: 'records',
  });
  const value: unknown = parseStrict(body)?.value;
  const [records, next] = [at(value, 'records'), at(value, 'next')];
  if (Array.isArray(records) && records.every(isFound) && (next === undefined || typeof next === 'number'))
    return { records, next };
  throw malformed();
}

/** Checks the fields that commands read. `verify record` checks the others. */
const isFound = (value: unknown): value is FoundRecord =>
  Number.isSafeInteger(at(value, 'entry')) &&
  textAt(value, 'record', 'dsseEnvelope', 'payload') !== undefined &&
  textAt(value, 'record', 'verificationMaterial', 'publicKey', 'hint') !== undefined &&
  typeof (at(value, 'listing') ?? '') === 'string';

const malformed = (): AttestError =>
  new AttestError('SERVER_ANSWER', 'the response of the server is not a page of records', {
    hint: 'run countersign install, so that the server has the version of this command',
  });
