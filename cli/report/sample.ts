// SPDX-License-Identifier: Apache-2.0

import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EngineError } from '../../engine/index.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { oneLine } from '../../pages/escape/log.ts';
import { markdownCode as code, markdownTable } from '../../pages/escape/markdown.ts';
import { writeWhole, writing } from '../../project/files/whole.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import type { Args, Verb } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import type { Io } from '../io.ts';
import { appliedOf, gapsWithin, type ShownGap } from '../ledger/delivered.ts';
import { givenBy } from '../ledger/given.ts';
import { checksOf, flagsOf } from '../ledger/held.ts';
import { ledgerPlace } from '../ledger/place.ts';
import { type Recorded, type Span, spanOf, statedBetween, withoutRevoked } from '../ledger/recorded.ts';
import { deliveryFiles, gapLines, provedText } from './delivery.ts';
import { admittedAfter, pageOf } from './page.ts';
import { draw, isMeant, type Reconciled, reconcile } from './population.ts';
import { keyFileOf, type OutFile, recordFiles, trustFiles } from './proofs.ts';
import { SEAL_FLAGS, sealed } from './sealed.ts';
import { unsignedLines, waivedLine } from './waived.ts';

export const reportSample: Verb = {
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
    out: { value: 'DIR', help: 'folder to create for the pages' },
  },
  run,
};

/** The parsed arguments. */
interface SampleRequest {
  readonly pattern: string;
  readonly span: Span;
  readonly count: number;
  readonly seed: string;
  readonly out: string;
}

async function run(args: Args, io: Io): Promise<ExitCode> {
  const asked = askedBy(args, io);
  const found = findProject(args.text('project'), openYamlReader(findInstallation().toolchain));
  const place = ledgerPlace(args, found);
  const given = givenBy(args, { found, state: place.state, now: io.now() });
  // Changes that were decided in the period may have been admitted after it.
  const untilNow = { from: asked.span.from, to: new Date(io.now().getTime() + 1) };
  const { records: all, delivered } = await statedBetween(place, untilNow, given);
  const gaps = gapsWithin(delivered, asked.span, given).filter(({ environments }) =>
    environments.some((name) => isMeant(asked.pattern, name)),
  );
  const within = all.filter(
    ({ decision }) =>
      // An audit judges what already runs, so its decisions are not changes.
      decision.phase !== 'audit' &&
      Date.parse(decision.time) < asked.span.to.getTime() &&
      isMeant(asked.pattern, decision.scope.environment),
  );
  const allowed = within.filter(({ decision }) => decision.verdict === 'allow');
  const population = withoutRevoked(allowed, all);
  if (population.length === 0)
    throw new EngineError('INPUT_EMPTY', 'there is no allowed change to draw from', {
      hint: 'choose another period, or other environments',
    });
  const list = args.text('changes');
  const reconciled = list === undefined ? undefined : reconcile(population, list);
  const drawn = draw(population, asked.count, asked.seed).map((record) => ({
    record,
    checks: checksOf(record, given),
    applied: appliedOf(record.decision, delivered),
  }));
  const files = drawn.flatMap(({ record, checks, applied }) => {
    const folder = join('changes', record.decision.id);
    const page = pageOf(record, checks, {
      admitted: admittedAfter(record, all),
      applied: applied.map((one) => provedText(one, given)),
      key: keyFileOf(record, given),
      flags: flagsOf(record, given),
    });
    return [{ path: join(folder, 'page.md'), text: page }, ...recordFiles(folder, record)];
  });
  const failing = drawn
    .filter(({ checks }) => checks.some(({ holds }) => !holds))
    .map(({ record }) => record);
  const index = indexPage({
    asked,
    within,
    population,
    drawn: drawn.map(({ record }) => record),
    failing,
    reconciled,
    gaps,
  });
  const stated = [
    ...drawn.flatMap(({ applied }) => applied),
    ...gaps.flatMap(({ statements }) => statements),
  ];
  const whole = [{ path: 'index.md', text: index }, ...files, ...deliveryFiles(stated), ...trustFiles(given)];
  writeAll(asked.out, await sealed(whole, place, { args, io }));
  return tell({ asked, population, drawn: drawn.length, failing, reconciled, gaps }, io);
}

function askedBy(args: Args, io: Io): SampleRequest {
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
  return { pattern, seed, out, span: spanOf(args, io), count: Number(text) };
}

interface Summary {
  readonly asked: SampleRequest;
  readonly within: readonly Recorded[];
  readonly population: readonly Recorded[];
  readonly drawn: readonly Recorded[];
  readonly failing: readonly Recorded[];
  readonly reconciled: Reconciled | undefined;
  readonly gaps: readonly ShownGap[];
}

function indexPage({ asked, within, population, drawn, failing, reconciled, gaps }: Summary): string {
  const { pattern, span, seed, count } = asked;
  const bad = new Set(failing);
  return `${[
    `# Sample of changes`,
    '',
    `- environments: ${code(pattern)}; from ${span.from.toISOString()} up to ${span.to.toISOString()}`,
    `- ${within.length} decisions, of which ${population.length} allowed ones are the population`,
    `- ${waivedLine(population)}`,
    ...unsignedLines(population),
    `- drawn: ${drawn.length} of ${count} requested, by the smallest SHA-256 of ${code(`${seed}:ID`)}`,
    '',
    ...markdownTable(
      ['change', 'decided', 'environment', 'proof'],
      drawn.map((record) => {
        const { id, time, scope } = record.decision;
        const proof = bad.has(record) ? '**does not hold**' : 'holds';
        return [`[${id}](changes/${id}/page.md)`, time, code(scope.environment ?? ''), proof];
      }),
    ),
    ...gapLines(gaps),
    '',
    '## The population and the list of changes',
    '',
    ...reconciledLines(reconciled),
  ].join('\n')}\n`;
}

function reconciledLines(reconciled: Reconciled | undefined): readonly string[] {
  if (reconciled === undefined)
    return ['No list of changes was given, so it was not checked whether every change has a record.'];
  const { listed, unrecorded, incomparable, unlisted } = reconciled;
  return [
    `${listed} changes listed: ${unrecorded.length} without a record, ${incomparable.length} that cannot be compared; ${unlisted.length} records are not listed.`,
    '',
    ...unrecorded.map((line) => `- no record: ${code(line)}`),
    ...incomparable.map((line) => `- cannot be compared: ${code(line)}`),
    ...unlisted.map((id) => `- not listed: ${id}`),
  ];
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

function tell(
  {
    asked,
    population,
    drawn,
    failing,
    reconciled,
    gaps,
  }: Omit<Summary, 'within' | 'drawn'> & { readonly drawn: number },
  io: Io,
): ExitCode {
  const differences =
    reconciled === undefined
      ? 0
      : reconciled.unrecorded.length + reconciled.incomparable.length + reconciled.unlisted.length;
  io.out(`${oneLine(join(asked.out, 'index.md'))}: ${drawn} of ${population.length} changes\n`);
  for (const { decision } of failing) io.err(`no  ${decision.id} does not hold: see its page\n`);
  for (const { text } of gaps) io.err(`warning: coverage gap: ${oneLine(text)}\n`);
  if (differences > 0) io.err(`no  the population and the list differ ${differences} times: see the index\n`);
  return failing.length + differences > 0 ? 1 : 0;
}
