// SPDX-License-Identifier: Apache-2.0
// `countersign report vsa`: turns one verified allow into a SLSA verification summary attestation (VSA), for tools that cannot read our
// records.

import { refuseForRecords, signStatement } from '../../attest/index.ts';
import { oneLine } from '../../base/escape/log.ts';
import { proveRecord } from '../../engine/record/prove.ts';
import { verificationSummaryOf } from '../../engine/record/vsa.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { readSource } from '../../project/files/read.ts';
import { roomFor, writeOutputFile } from '../../project/files/whole.ts';
import { findInstallation } from '../../project/installation.ts';
import { listsBeside } from '../../project/ledger/lists.ts';
import { openLedgerForSigning } from '../../project/ledger/state.ts';
import { findProject } from '../../project/project.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { POSTGRES_FLAG } from '../flags/ledger.ts';
import { OF_CLUSTER_FLAG, wantedCluster } from '../flags/project.ts';
import { keyRequest, PASSWORD_FLAG } from '../flags/signing.ts';
import type { Io } from '../io.ts';
import { ledgerFromFlags } from '../ledger/locate.ts';
import { openKey } from '../sign/key.ts';
import { trustFromFileOrProject } from '../verify/record.ts';

export const reportVsa: Command = {
  name: 'report vsa',
  summary: 'Signs a verification summary (VSA) of a record that holds and says allow.',
  positionals: 'RECORD',
  details:
    'The summary states the rules and policies without findings as COUNTERSIGN_… levels, and no SLSA level.\nExit code: 0 written; 1 the record does not hold as an allow.',
  flags: {
    trust: { value: 'FILE', help: 'keys and logs that you trust (default: those of --project)' },
    project: { value: 'FILE', help: 'Project that the record must have been decided under' },
    env: { value: 'NAME', help: 'environment that the record must be for' },
    ...OF_CLUSTER_FLAG,
    key: {
      value: 'FILE|URI',
      help: 'private key that signs the summary (ECDSA P-256, in PEM or cosign format, or in a KMS)',
    },
    ...PASSWORD_FLAG,
    state: { value: 'DIR', help: "folder of the ledger (default .countersign, or the Project's ledger)" },
    ...POSTGRES_FLAG,
    out: { value: 'FILE', help: 'file to write the Sigstore bundle to' },
  },
  run,
};

/** Disk space for the signature and the ledger's inclusion proof. */
const PROOF_BYTES = 16 * 1024;

async function run(args: Args, io: Io): Promise<ExitCode> {
  const [file, more] = args.positionals;
  const out = args.text('out');
  if (file === undefined || more !== undefined || !args.has('key') || out === undefined)
    throw new UsageError(
      'one record, --key and --out are required',
      'countersign report vsa RECORD --trust FILE --key FILE --out FILE',
    );
  const reader = openYamlReader(findInstallation().toolchain);
  const stated = args.text('project');
  const found = findProject(stated, reader);
  const place = ledgerFromFlags(args, found);
  const project = stated === undefined ? undefined : found?.project;
  const environment = args.text('env');
  const cluster = wantedCluster(args, project);
  const { checks, proved } = proveRecord(
    readSource(file).bytes,
    trustFromFileOrProject(args.text('trust'), project),
    {
      at: io.now(),
      policyDigests: [], // no particular policy is demanded
      lists: listsBeside(file),
      ...(environment === undefined ? {} : { environment }),
      ...(cluster === undefined ? {} : { cluster }),
      ...(project === undefined ? {} : { project }),
    },
  );
  const failed = checks.filter(({ holds }) => !holds);
  if (proved === undefined || failed.length > 0) {
    for (const { name, detail } of failed) io.err(`no  ${name}: ${oneLine(detail)}\n`);
    io.out(`${oneLine(file)}: no summary, because the record does not hold as an allow\n`);
    return 1;
  }
  const { decided, verified } = proved;
  const { signer } = await openKey(keyRequest(args), io);
  refuseForRecords(signer); // the ledger accepts only ECDSA P-256 keys
  const statement = verificationSummaryOf(decided, verified.statement);
  // Disk space for the output is reserved before the summary enters the append-only ledger. Otherwise a full disk could fail the command
  // and still leave a signed summary in the ledger. Twice the statement's length is enough for its base64 form.
  const room = roomFor(out, statement.length * 2 + PROOF_BYTES);
  const ledger = await openLedgerForSigning(place, signer, io);
  try {
    const bundle = await ledger.append(await signStatement(statement, signer), signer);
    room.drop();
    writeOutputFile(out, `${JSON.stringify(bundle)}\n`);
  } finally {
    room.drop();
    await ledger.close();
  }
  io.out(`${oneLine(out)}: the summary of ${decided.id}\n`);
  return 0;
}
