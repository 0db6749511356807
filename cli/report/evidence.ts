// SPDX-License-Identifier: Apache-2.0
// `countersign report evidence`: writes an archive for an auditor, with the records that support each control of a framework.

import { oneLine } from '../../base/escape/log.ts';
import { plural } from '../../base/text.ts';
import type { Problem } from '../../engine/error.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { writeOutputFile } from '../../project/files/whole.ts';
import { findInstallation } from '../../project/installation.ts';
import { readFramework } from '../../reports/controls/framework.ts';
import { gapLine } from '../../reports/ledger/delivered.ts';
import { withLedger } from '../../reports/ledger/scan.ts';
import { packEvidence } from '../../reports/packs/evidence.ts';
import { packed, sealed } from '../../reports/packs/sealed.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import type { Io } from '../io.ts';
import { spanOf } from '../ledger/span.ts';
import { ASSESS_FLAGS, assessmentOptions } from './controls/flags.ts';
import { oneProject } from './controls/projects.ts';
import { listSigner, SEAL_FLAGS } from './sealed.ts';

export const reportEvidence: Command = {
  name: 'report evidence',
  summary:
    'Packs the evidence for a framework: controls, rules, decisions, records with their proofs, and keys.',
  positionals: '',
  details:
    'Open index.html in the pack first. Verify the pack with countersign verify report, and its records also with cosign.\nExit code: 0 every record in it holds; 1 a record does not hold, and the report names it; 3 there are no records.',
  flags: {
    ...ASSESS_FLAGS,
    ...LEDGER_FLAGS,
    ...SEAL_FLAGS,
    out: { value: 'FILE', help: 'file to write the pack to (.tar.gz or .tar)' },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const [frameworkName, out] = [args.text('framework'), args.text('out')];
  if (args.positionals.length > 0 || frameworkName === undefined || out === undefined)
    throw new UsageError(
      '--framework, --from and --out are required',
      'countersign report evidence --framework soc2 --from 2026-01-01 --out pack.tar.gz',
    );
  const span = spanOf(args, io);
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const framework = readFramework(frameworkName, installation.policies, reader);
  const project = oneProject(args, reader);
  const options = assessmentOptions({ installation, reader, framework, span, ...project }, args, io);
  const { records, evidence, failing, gaps, files, problems } = await withLedger(
    project.place,
    options.given,
    (ledger) => packEvidence(ledger, options, { isSigned: args.has('key') }),
  );
  for (const problem of problems) io.err(warningOf(problem));
  // `sealed` adds the list of all files with their digests, signed if `--key` is given. `packed` makes the archive.
  writeOutputFile(out, packed(await sealed(files, listSigner(project.place, args, io)), out));
  io.out(`${oneLine(out)}: ${plural(records.length, 'record')} for ${plural(evidence.length, 'control')}\n`);
  for (const { decision } of failing) io.err(`no  ${decision.id} does not hold\n`);
  for (const gap of gaps) io.err(`warning: coverage gap: ${oneLine(gapLine(gap))}\n`);
  return failing.length > 0 ? 1 : 0;
}

/**
 * Formats a fault in the mapping of rules to controls, such as an unknown control. It only warns here, because earlier versions made packs
 * from such rules.
 */
function warningOf({ location, message }: Problem): string {
  const place = location === undefined ? '' : `${location.file}:${location.line}:${location.column}: `;
  return `warning: ${oneLine(place + message)}\n`;
}
