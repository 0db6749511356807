// SPDX-License-Identifier: Apache-2.0
// `countersign audit --learn`: reads recent admissions from the ledger, and prints a patch that prepares the Project for requiring records.
// The patch adds `deliverers` (users who apply approved changes) and `derived` (objects that operators may write without an approval).
import { basename } from 'node:path';
import { openLedgerReader } from '../../../attest/index.ts';
import { oneLine } from '../../../base/escape/log.ts';
import { plural } from '../../../base/text.ts';
import { DAY_MS } from '../../../base/units.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import { environmentNamed, type Project, readProject } from '../../../engine/config/project.ts';
import { EngineError } from '../../../engine/index.ts';
import { openYamlReader, type YamlReader } from '../../../engine/toolchain/yaml.ts';
import { readSource } from '../../../project/files/read.ts';
import { findInstallation } from '../../../project/installation.ts';
import { type LedgerLocation, openRows } from '../../../project/ledger/location.ts';
import { findProject, PROJECT_FILE } from '../../../project/project.ts';
import { surroundingsOf } from '../../../project/surroundings.ts';
import { inputsOf } from '../../../reports/rules/known.ts';
import type { Args } from '../../args.ts';
import { patchOf } from '../../check/fix/patch.ts';
import { type ExitCode, UsageError } from '../../exit.ts';
import type { Io } from '../../io.ts';
import { ledgerFromFlags } from '../../ledger/locate.ts';
import { withSearch } from '../../ledger/reading.ts';
import { patchOfParts } from '../../output/diff.ts';
import { positiveInteger } from '../../records/query.ts';
import { withEntries } from './edit.ts';
import { addWrite, type WritesBySender } from './evidence.ts';
import { type LearnedEntries, proposeEntries } from './propose.ts';
import { type AdmissionFilter, readWrites } from './writes.ts';

const DAYS = { usual: 7, most: 366 } as const;

export async function learn(args: Args, io: Io): Promise<ExitCode> {
  const days = positiveInteger(args, 'days', DAYS.most) ?? DAYS.usual;
  const reader = openYamlReader(findInstallation().toolchain);
  const found = findProject(args.text('project'), reader);
  if (found === undefined || found.project.environments.length === 0)
    throw new UsageError(
      '--learn needs a Project with environments',
      'run it in the folder of countersign.yaml, or pass --project FILE',
    );
  const { project } = found;
  const name = args.text('env');
  const chosen = name === undefined ? project.environments : [environmentNamed(project, name)];
  const selection = {
    from: new Date(io.now().getTime() - days * DAY_MS),
    environments: chosen.map((one) => one.name),
  };
  const { evidence, admissions } = await evidenceIn(ledgerFromFlags(args, found), selection, project, io);
  const period = days === 1 ? 'the last day' : `the last ${days} days`;
  if (admissions === 0)
    throw new EngineError(
      'INPUT_EMPTY',
      `the ledger has no admissions of ${name === undefined ? "the Project's environments" : JSON.stringify(name)} in ${period}`,
      {
        hint: "pass the server's ledger with --state DIR or --ledger URL, or look further back with --days N",
      },
    );
  const proposal = proposeEntries(evidence, project);
  const note = (text: string): void => io.err(`note: ${oneLine(text)}\n`);
  for (const text of proposal.notes) note(text);
  for (const one of chosen.filter((environment) => !isProtected(environment)))
    note(
      `environment ${JSON.stringify(one.name)} sends no deletes, scales or custom kinds to the webhook: to learn these too, set require: [policy, record] and enforceRecord: warn`,
    );
  const entries = proposal.deliverers.length + proposal.derived.length;
  if (entries > 0) io.out(patchFor(args.text('project') ?? PROJECT_FILE, proposal, reader, note));
  const read = `read ${plural(admissions, 'admission')} of ${period}`;
  io.err(
    entries === 0
      ? `${read}: nothing to propose\n`
      : `${read}: review the ${entries === 1 ? 'entry' : `${entries} entries`}, then use git apply\n`,
  );
  return 0;
}

/** Sums up the selected writes in the ledger by user (`evidence`), and counts all selected `admissions`. */
async function evidenceIn(
  place: LedgerLocation,
  selection: Omit<AdmissionFilter, 'inputs'>,
  project: Project,
  io: Io,
): Promise<{ readonly evidence: WritesBySender; readonly admissions: number }> {
  const { state } = place;
  const evidence: WritesBySender = new Map();
  const rows = await openRows(place);
  let inputs: AdmissionFilter['inputs'];
  try {
    inputs = inputsOf(state);
    const admissions = await withSearch({ reader: await openLedgerReader(rows), state, io }, (search) =>
      readWrites(search, { ...selection, inputs }, (write) => addWrite(evidence, write, project)),
    );
    return { evidence, admissions };
  } finally {
    inputs?.close();
    await rows.close();
  }
}

/**
 * The diff that adds the entries to the Project. The new text is parsed first, so that a patch never breaks the Project.
 * @throws {UsageError | EngineError}
 */
function patchFor(
  file: string,
  { deliverers, derived }: LearnedEntries,
  reader: YamlReader,
  note: (text: string) => void,
): string {
  const before = Buffer.from(readSource(file).bytes).toString();
  const half = withEntries(before, 'deliverers', deliverers);
  const after = half && withEntries(half, 'derived', derived);
  if (after === undefined)
    throw new UsageError(
      `${JSON.stringify(file)} cannot be extended`,
      'write deliverers and derived as plain lists without aliases, in UTF-8',
    );
  readProject(
    { name: `${file} with the proposed entries`, bytes: Buffer.from(after) },
    reader,
    surroundingsOf(file, reader),
  );
  const patch = patchOf(file, [{ before, after }]);
  if (patch !== undefined) return patch;
  note(`apply the patch in the folder of ${JSON.stringify(file)}`);
  return patchOfParts([`a/${basename(file)}`, `b/${basename(file)}`], [{ before, after }]);
}
