// SPDX-License-Identifier: Apache-2.0
// `countersign records list`: prints one page of the ledger's records, found by its search index.

import type { Args, Command } from '../args.ts';
import type { ExitCode } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import { formatOf, refuseArguments } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { findLedger } from '../ledger/locate.ts';
import { withRecords } from '../ledger/records.ts';
import { askedProject, refuseServerFlags } from '../server/asked.ts';
import { ASKING_FLAGS } from '../server/flags.ts';
import { formatRecords, LINE_FORMATS, recordLine } from './lines.ts';
import { positiveInteger, RECORD_QUERY_FLAGS, recordQuery } from './query.ts';

const DEFAULT_LIMIT = 50;
const MAX_LIMIT = 1_000;

export const recordsList: Command = {
  name: 'records list',
  summary: 'Lists records of the ledger, the newest first, a page at a time.',
  positionals: '',
  details:
    "Shows what the statements say about themselves. To verify one record use verify record, and to verify the ledger use records verify.\nThe Project's server is asked, unless --state or --ledger names a ledger. An index beside the ledger is updated first.",
  flags: {
    ...RECORD_QUERY_FLAGS,
    limit: { value: 'N', help: `records on a page (default ${DEFAULT_LIMIT}, at most ${MAX_LIMIT})` },
    before: { value: 'INDEX', help: 'only records before this index, such as the end of the page before' },
    format: { value: 'text|jsonl|csv', help: 'how to print them' },
    ...LEDGER_FLAGS,
    ...ASKING_FLAGS,
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  refuseArguments(args, 'records list');
  const format = formatOf(args, LINE_FORMATS);
  const limit = positiveInteger(args, 'limit', MAX_LIMIT) ?? DEFAULT_LIMIT;
  const before = positiveInteger(args, 'before', Number.MAX_SAFE_INTEGER);
  const query = { ...recordQuery(args), limit, ...(before === undefined ? {} : { before }) };
  if (askedProject(args, findLedger(args).found) === undefined) refuseServerFlags(args);
  const page = await withRecords(args, io, (records) => records.page(query));
  io.out(formatRecords(page.rows.map(recordLine), format));
  if (page.rows.length === 0) io.err('note: no record matches\n');
  if (page.next !== undefined) io.err(`note: there are more records: continue with --before ${page.next}\n`);
  return 0;
}
