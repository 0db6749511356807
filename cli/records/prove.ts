// SPDX-License-Identifier: Apache-2.0
// `countersign records prove`: prints a record as a Sigstore bundle, with a Merkle inclusion proof. The proof leads to a checkpoint (the
// ledger's signed size and root hash): the newest one, or one that was saved earlier.
import { LARGE_PREDICATE_TYPE, listingOf } from '../../engine/record/listing.ts';
import { readDecision } from '../../engine/record/predicate.ts';
import { summarizeStatement } from '../../engine/record/summary.ts';
import { writeOutputFile } from '../../project/files/whole.ts';
import type { Args, Command } from '../args.ts';
import type { ExitCode } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import type { Io } from '../io.ts';
import type { RecordRow, Records } from '../ledger/source.ts';
import { ASKING_FLAGS } from '../server/flags.ts';
import { recordName, withRecord } from './named.ts';

export const recordsProve: Command = {
  name: 'records prove',
  summary: 'Prints a record with the proof that the newest checkpoint of the ledger holds it.',
  positionals: 'INDEX|ID',
  details:
    'The Sigstore bundle is for verify record and cosign, like the one that was written when the record was made. Its proof leads to the newest checkpoint,\nwhich others may have published, cosigned or saved.',
  flags: {
    checkpoint: {
      value: 'FILE',
      help: 'kept checkpoint to prove the record by (default: the newest); it proves records even after their key has ended',
    },
    output: {
      value: 'FILE',
      short: 'o',
      help: 'where to write the Sigstore bundle (default stdout); the list of a large change is written to FILE.set.txt',
    },
    ...LEDGER_FLAGS,
    ...ASKING_FLAGS,
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const name = recordName(args, 'records prove');
  const saved = args.text('checkpoint');
  const { bundle, listing } = await withRecord(name, { args, io }, async (row, records) => ({
    bundle: await records.bundle(row, saved === undefined ? 'newest' : { file: saved }),
    listing: await ownListing(row, records),
  }));
  const text = `${JSON.stringify(bundle)}\n`;
  const file = args.text('output');
  if (file !== undefined) {
    if (listing !== undefined) writeOutputFile(`${file}.set.txt`, listing);
    writeOutputFile(file, text);
    return 0;
  }
  io.out(text);
  if (listing !== undefined)
    io.err(
      `note: verify record needs its list of objects too: countersign records show ${name} --format set\n`,
    );
  return 0;
}

/**
 * The list of objects of a large record, which holds only the list's digest and cannot be verified without it. Undefined for other records.
 * @throws {EngineError} RECORD_LIST
 */
async function ownListing(row: RecordRow, records: Records): Promise<string | undefined> {
  if (summarizeStatement(row.payload).predicateType !== LARGE_PREDICATE_TYPE) return undefined;
  return listingOf(readDecision(row.payload).set, await records.lists(row));
}
