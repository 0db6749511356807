// SPDX-License-Identifier: Apache-2.0
// `countersign records export`: prints the selected records of the ledger, or SLSA verification summaries of the allowed ones.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { SearchQuery, SigstoreBundle } from '../../attest/index.ts';
import { jsonText } from '../../base/escape/json.ts';
import { plural } from '../../base/text.ts';
import { LARGE_PREDICATE_TYPE, listingOf } from '../../engine/record/listing.ts';
import { isDecisionType, readDecision } from '../../engine/record/predicate.ts';
import { summarizeStatement } from '../../engine/record/summary.ts';
import { writeOutputFile, writing } from '../../project/files/whole.ts';
import { listsIn } from '../../project/ledger/lists.ts';
import { isRevoked } from '../../reports/ledger/revoked.ts';
import type { Args, Command } from '../args.ts';
import type { ExitCode } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import { PASSWORD_FLAG } from '../flags/signing.ts';
import { formatOf, refuseArguments } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { findLedger } from '../ledger/locate.ts';
import { withReader, withSearch } from '../ledger/reading.ts';
import { withRecords } from '../ledger/records.ts';
import type { RecordRow, Records } from '../ledger/source.ts';
import { openSummaries } from '../report/summaries.ts';
import { askedProject, refuseServerFlags } from '../server/asked.ts';
import { ASKING_FLAGS } from '../server/flags.ts';
import { formatRecords, recordLine } from './lines.ts';
import { RECORD_QUERY_FLAGS, recordQuery } from './query.ts';

const PAGE = 250;

export const recordsExport: Command = {
  name: 'records export',
  summary: 'Prints all selected records, the newest first: one Sigstore bundle a line, or a table.',
  positionals: '',
  details:
    'Each line of jsonl is a record for verify record and cosign. The export ends with an error if the log does not hold a record as it signed it.\n--vsa exports summaries for SLSA tools instead: one for each allow that held when it was signed. The summaries are signed now and added\nto the ledger.',
  flags: {
    ...RECORD_QUERY_FLAGS,
    ...ASKING_FLAGS,
    format: { value: 'jsonl|csv', help: 'jsonl: Sigstore bundles (default); csv: the table of records list' },
    sets: {
      value: 'DIR',
      excludes: ['vsa', 'format'],
      help: 'also write the list of objects of each decision (set.txt) to this folder, named after its digest; verify record reads it from a folder "sets" beside the record',
    },
    vsa: {
      needs: ['key'],
      excludes: ['format'],
      help: 'print verification summaries (VSA) of the allowed changes, one Sigstore bundle a line',
    },
    key: {
      value: 'FILE|URI',
      help: 'with --vsa, the private key that signs the summaries; otherwise the SSH key for the server',
    },
    ...PASSWORD_FLAG,
    trust: {
      value: 'FILE',
      needs: ['vsa'],
      help: 'keys and logs that you trust (default: those of the Project if it names logs, else trust.json of the state folder)',
    },
    ...LEDGER_FLAGS,
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  refuseArguments(args, 'records export');
  const format = formatOf(args, ['jsonl', 'csv']);
  const query = recordQuery(args);
  if (args.has('vsa') || askedProject(args, findLedger(args).found) === undefined)
    refuseServerFlags(args, args.has('vsa') ? ['key'] : []);
  if (args.has('vsa')) return exportSummaries(args, query, io);
  const sets = args.text('sets');
  let large = 0; // records that hold only the digest of their list of objects
  const count = await withRecords(args, io, (records) =>
    overPages(records.page, query, async (rows, isFirst) => {
      if (sets !== undefined) await writeSets(rows, sets, records);
      large += rows.filter(
        ({ payload }) => summarizeStatement(payload).predicateType === LARGE_PREDICATE_TYPE,
      ).length;
      if (format === 'csv') io.out(formatRecords(rows.map(recordLine), format, isFirst));
      else for (const row of rows) io.out(`${jsonText(await records.bundle(row))}\n`);
      return rows.length;
    }),
  );
  if (large > 0 && sets === undefined && format === 'jsonl')
    io.err(
      `note: ${large} of them are about large changes, whose objects are in files of their own: --sets DIR writes these too\n`,
    );
  io.err(`note: exported ${plural(count, 'record')}\n`);
  return 0;
}

/** Writes the listing of each decision. @throws {EngineError} RECORD_LIST | INPUT_UNREADABLE */
async function writeSets(rows: readonly RecordRow[], folder: string, records: Records): Promise<void> {
  writing(folder, () => mkdirSync(folder, { recursive: true }));
  for (const row of rows) {
    const { payload } = row;
    if (!isDecisionType(summarizeStatement(payload).predicateType)) continue;
    const { set } = readDecision(payload);
    writeOutputFile(join(folder, `${set.digest.sha256}.txt`), listingOf(set, await records.lists(row)));
  }
}

/**
 * Signs and prints a summary for each allow that verifies and is not revoked. An allow that fails to verify is named on stderr, with exit
 * code 1.
 */
async function exportSummaries(args: Args, query: ExportQuery, io: Io): Promise<ExitCode> {
  const summaries = await openSummaries(args, io);
  try {
    const phases = ['check', 'admission'].map((value) => ({ name: 'phase', value }));
    const allows = { ...query, terms: [...query.terms, [{ name: 'verdict', value: 'allow' }], phases] };
    const count = await withReader(args, (reader, state) =>
      withSearch({ reader, state, io }, (search) =>
        overPages(
          (one) => search.page(one),
          allows,
          async (rows) => {
            const ledger = { reader, search, lists: listsIn(state), trusted: summaries.trusted };
            const bundles: SigstoreBundle[] = [];
            for (const row of rows)
              if (!(await isRevoked(row, ledger))) bundles.push(await reader.bundle(row));
            const signed = await summaries.of(bundles);
            for (const bundle of signed) io.out(`${jsonText(bundle)}\n`);
            return signed.length;
          },
        ),
      ),
    );
    io.err(`note: exported ${count} ${count === 1 ? 'summary' : 'summaries'}\n`);
    return summaries.refused() === 0 ? 0 : 1;
  } finally {
    await summaries.close();
  }
}

type ExportQuery = ReturnType<typeof recordQuery>;

/** Reads one page at a time, so that memory does not grow with the number of records. Resolves with the number of printed ones. */
async function overPages<Row>(
  read: (
    query: SearchQuery,
  ) => Promise<{ readonly rows: readonly Row[]; readonly next?: number | undefined }>,
  query: ExportQuery,
  print: (rows: readonly Row[], isFirst: boolean) => Promise<number>,
): Promise<number> {
  let count = 0;
  let before: number | undefined;
  do {
    const page = await read({ ...query, limit: PAGE, ...(before === undefined ? {} : { before }) });
    count += await print(page.rows, before === undefined);
    before = page.next;
  } while (before !== undefined);
  return count;
}
