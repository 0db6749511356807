// SPDX-License-Identifier: Apache-2.0
// `countersign report sample`: writes a reproducible random sample of allowed changes for an auditor.

import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { oneLine } from '../../base/escape/log.ts';
import { matchesGlob } from '../../base/glob.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { writeWhole, writing } from '../../project/files/whole.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import { gapLine } from '../../reports/ledger/delivered.ts';
import { withLedger } from '../../reports/ledger/scan.ts';
import type { OutFile } from '../../reports/packs/proofs.ts';
import { drawSample, type Sample, type SampleRequest } from '../../reports/packs/sample.ts';
import { sealed } from '../../reports/packs/sealed.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import type { Io } from '../io.ts';
import { ledgerFromFlags } from '../ledger/locate.ts';
import { spanOf } from '../ledger/span.ts';
import { trustFromFlags } from '../ledger/trust.ts';
import { listSigner, SEAL_FLAGS } from './sealed.ts';

export const reportSample: Command = {
  name: 'report sample',
  summary:
    'Draws a sample of allowed changes for an auditor: a page for each change, its record, and how to verify it.',
  positionals: '',
  details: [
    'Draws the records with the smallest SHA-256 of SEED:ID. So the person who names the seed cannot choose, and anyone can repeat the draw.',
    'Exit code: 0 every record of the sample holds and the lists agree; 1 a record does not hold, or the lists differ; 3 there is nothing to draw.',
  ].join('\n'),
  flags: {
    env: { value: 'PATTERN', help: "environments to draw from, with * for any characters: 'production/*'" },
    from: {
      value: 'DATE',
      help: 'draw from changes decided from this time on (2026-11-24, or a time in UTC)',
    },
    to: { value: 'DATE', help: 'draw from changes decided before this time (default now)' },
    count: { value: 'N', short: 'n', help: 'number of changes to draw (default 25)' },
    seed: { value: 'TEXT', help: 'text that determines which changes are drawn' },
    changes: {
      value: 'FILE',
      help: 'list of changes to compare with the records: JSON lines or CSV with record, setDigest or commit, a Kubernetes audit log, or git log --format=%H',
    },
    trust: {
      value: 'FILE',
      help: "keys and logs that you trust (default: those of the Project if it names logs, else trust.json of the state folder with the Project's keys)",
    },
    ...LEDGER_FLAGS,
    ...SEAL_FLAGS,
    out: { value: 'DIR', help: 'folder to create for the HTML pages' },
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const { out, ...request } = sampleRequest(args, io);
  const found = findProject(args.text('project'), openYamlReader(findInstallation().toolchain));
  const place = ledgerFromFlags(args, found);
  const given = trustFromFlags(args, { found, state: place.state, now: io.now() });
  const sample = await withLedger(place, given, (ledger) => drawSample(ledger, request, given));
  // `sealed` adds the list of all files with their digests, signed if `--key` is given.
  writeAll(out, await sealed(sample.files, listSigner(place, args, io)));
  return printResult(sample, out, io);
}

function sampleRequest(args: Args, io: Io): SampleRequest & { readonly out: string } {
  const [pattern, seed, out] = [args.text('env'), args.text('seed'), args.text('out')];
  if (args.positionals.length > 0 || pattern === undefined || seed === undefined || out === undefined)
    throw new UsageError(
      '--env, --from, --seed and --out are required',
      "countersign report sample --env 'production/*' --from 2026-01-01 --seed S --out DIR",
    );
  const text = args.text('count') ?? '25';
  if (!/^[1-9]\d{0,4}$/.test(text))
    throw new UsageError(
      `--count ${JSON.stringify(text)} is not a number of changes`,
      'for example --count 25',
    );
  if (existsSync(out) && readdirSync(out).length > 0)
    throw new UsageError(`${JSON.stringify(out)} is not empty`, 'name a new or empty folder');
  return {
    pattern,
    isAsked: (name) => name !== undefined && matchesGlob(pattern, name),
    seed,
    out,
    span: spanOf(args, io),
    count: Number(text),
    changes: args.text('changes'),
  };
}

function writeAll(folder: string, files: readonly OutFile[]): void {
  for (const { path, text } of files) {
    const file = join(folder, path);
    writing(file, () => {
      mkdirSync(dirname(file), { recursive: true });
      writeWhole(file, text);
    });
  }
}

/** `population` has all changes that could be drawn. `reconciled` compares them with the list of `--changes`, if there is one. */
function printResult(
  { population, drawn, failing, reconciled, gaps }: Sample,
  out: string,
  io: Io,
): ExitCode {
  const differences =
    reconciled === undefined
      ? 0
      : reconciled.unrecorded.length + reconciled.incomparable.length + reconciled.unlisted.length;
  io.out(`${oneLine(join(out, 'index.md'))}: ${drawn.length} of ${population.length} changes\n`);
  for (const { decision } of failing) io.err(`no  ${decision.id} does not hold: see its page\n`);
  for (const gap of gaps) io.err(`warning: coverage gap: ${oneLine(gapLine(gap))}\n`);
  if (differences > 0) io.err(`no  the population and the list differ ${differences} times: see the index\n`);
  return failing.length + differences > 0 ? 1 : 0;
}
