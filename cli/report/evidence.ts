// SPDX-License-Identifier: Apache-2.0

import { join } from 'node:path';
import { writeArchive } from '../../engine/archive/index.ts';
import type { Problem } from '../../engine/error.ts';
import { isLarge } from '../../engine/record/listing.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { type PackedDecision, packPage } from '../../pages/controls/pack.ts';
import { jsonText } from '../../pages/escape/json.ts';
import { oneLine } from '../../pages/escape/log.ts';
import { markdownCode as code, markdownTable, markdownText } from '../../pages/escape/markdown.ts';
import { writeAnswer } from '../../project/files/whole.ts';
import { findInstallation } from '../../project/installation.ts';
import type { Args, Verb } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { LEDGER_FLAGS } from '../flags/ledger.ts';
import type { Io } from '../io.ts';
import { appliedOf, type Delivered, type ShownGap } from '../ledger/delivered.ts';
import type { Given } from '../ledger/given.ts';
import { flagsOf } from '../ledger/held.ts';
import { type Recorded, type Span, spanOf, withoutRevoked } from '../ledger/recorded.ts';
import { ASSESS_FLAGS, assessProject, noRecords } from './controls/assess.ts';
import { controlsCsv } from './controls/csv.ts';
import { type Framework, readFramework } from './controls/framework.ts';
import { type ControlEvidence, evidenceFor, listed } from './controls/listed.ts';
import { oneProject } from './controls/projects.ts';
import { deliveryFiles, deliveryPath, gapLines, provedText } from './delivery.ts';
import { keyFileOf, PACK_LIMITS, recordFiles, trustFiles } from './proofs.ts';
import { SEAL_FLAGS, sealed } from './sealed.ts';
import { unsignedLines, waivedLine } from './waived.ts';

export const reportEvidence: Verb = {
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
  const [asked, out] = [args.text('framework'), args.text('out')];
  if (args.positionals.length > 0 || asked === undefined || out === undefined)
    throw new UsageError(
      '--framework, --from and --out are required',
      'countersign report evidence --framework soc2 --from 2026-01-01 --out pack.tar.gz',
    );
  const span = spanOf(args, io);
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const framework = readFramework(asked, installation.policies, reader);
  const project = oneProject(args, reader);
  const assessed = await assessProject({ args, io, installation, reader, framework, span, ...project });
  const { given, records, failing, environments, delivered, gaps } = assessed;
  const [first] = records;
  if (first === undefined) throw noRecords();
  for (const problem of assessed.problems) io.err(warningOf(problem));
  const evidence = evidenceFor(assessed.controls, records, assessed.rules.actsAtAdmission);
  const assessment = { framework, from: span.from.toISOString(), to: span.to.toISOString(), environments };
  const example = { decision: first.decision, key: keyFileOf(first, given) };
  const applied = new Map(records.map((record) => [record, appliedOf(record.decision, delivered)]));
  const stated = [...[...applied.values()].flat(), ...gaps.flatMap(({ statements }) => statements)];
  const pack = { framework, span, evidence, records, failing, applied, gaps, given };
  const page = packPage({ assessment, decisions: statesOf(pack), isSigned: args.has('key'), example });
  const files = [
    { path: 'index.html', text: page },
    { path: 'controls.csv', text: controlsCsv(assessment) },
    { path: 'index.json', text: indexText(pack) },
    { path: 'report.md', text: reportText(pack) },
    ...records.flatMap((record) => recordFiles(join('records', record.decision.id), record)),
    ...deliveryFiles(stated),
    ...trustFiles(given),
  ];
  const whole = await sealed(files, project.place, { args, io });
  const archived = whole.map(({ path, text }) => ({ path, bytes: Buffer.from(text) }));
  writeAnswer(out, writeArchive(archived, out, PACK_LIMITS));
  io.out(`${oneLine(out)}: ${counted(records, 'record')} for ${counted(evidence, 'control')}\n`);
  for (const { decision } of failing) io.err(`no  ${decision.id} does not hold\n`);
  for (const { text } of gaps) io.err(`warning: coverage gap: ${oneLine(text)}\n`);
  return failing.length > 0 ? 1 : 0;
}

const counted = (of: readonly unknown[], noun: string): string =>
  `${of.length} ${noun}${of.length === 1 ? '' : 's'}`;

function statesOf({ records, failing, applied, given }: Pack): readonly PackedDecision[] {
  const [invalid, standing] = [new Set(failing), new Set(withoutRevoked(records, records))];
  return records.map((record) => {
    const state = standing.has(record) ? 'valid' : 'revoked';
    return {
      decision: record.decision,
      state: invalid.has(record) ? 'invalid' : state,
      applied: (applied.get(record) ?? []).map((one) => provedText(one, given)),
    };
  });
}

/** Unknown controls only warn here, because packs were made from such rules before controls were checked. */
function warningOf({ location, message }: Problem): string {
  const place = location === undefined ? '' : `${location.file}:${location.line}:${location.column}: `;
  return `warning: ${oneLine(place + message)}\n`;
}

interface Pack {
  readonly framework: Framework;
  readonly span: Span;
  readonly evidence: readonly ControlEvidence[];
  readonly records: readonly Recorded[];
  readonly failing: readonly Recorded[];
  /** For each decision, what the webhook of each cluster last stated about its set. */
  readonly applied: ReadonlyMap<Recorded, readonly Delivered[]>;
  readonly gaps: readonly ShownGap[];
  readonly given: Given;
}

function indexText({ framework, span, evidence, records, failing, applied, gaps, given }: Pack): string {
  const statuses = [...applied].flatMap(([{ decision }, some]) =>
    some.map((one) => ({ decision: decision.id, status: provedText(one, given), file: deliveryPath(one) })),
  );
  const coverageGaps = gaps.map(({ text, environments, statements }) => ({
    environments,
    gap: text,
    files: statements.map(deliveryPath),
  }));
  const index = {
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'EvidencePack',
    framework: framework.name,
    from: span.from.toISOString(),
    to: span.to.toISOString(),
    controls: evidence,
    decisions: records.map(listed),
    failing: failing.map(({ decision }) => decision.id),
    ...(statuses.length > 0 && { applied: statuses }),
    ...(coverageGaps.length > 0 && { coverageGaps }),
  };
  return `${jsonText(index, 2)}\n`;
}

function reportText({ framework, span, evidence, records, failing, gaps, given }: Pack): string {
  const standing = withoutRevoked(records, records);
  const verdicts = (verdict: string): number =>
    standing.filter(({ decision }) => decision.verdict === verdict).length;
  const revoked = records.length - standing.length;
  const [first] = records;
  return `${[
    `# Evidence for ${code(framework.name)}`,
    '',
    `From ${span.from.toISOString()} up to ${span.to.toISOString()}: ${records.length} decisions, ${verdicts('allow')} allowed, ${verdicts('deny')} denied, ${verdicts('error')} without an answer${revoked === 0 ? '' : `, ${revoked} allowed and revoked`}.`,
    waivedLine(records),
    ...unsignedLines(records),
    ...failing.map(({ decision }) => `\n**The record of ${decision.id} does not hold.**`),
    ...gapLines(gaps),
    ...evidence.flatMap(({ id, title, rules }) => [
      '',
      `## ${markdownText(id)}: ${markdownText(title)}`,
      '',
      ...(rules.length === 0
        ? ['No rule of this control was evaluated: there is no evidence.']
        : [
            ...markdownTable(
              ['rule', 'decisions that passed:', 'decisions with findings:'],
              rules.map(({ rule, actsAt, held, found }) => [
                `${code(rule)}${actsAt === undefined ? '' : ' (acts only at admission)'}`,
                `${held.length}`,
                `${found.length}`,
              ]),
            ),
          ]),
    ]),
    '',
    '## How to verify',
    '',
    '`index.json` leads from controls to rules to decisions to records; each record has its signature and its proof of inclusion.',
    '',
    '```sh',
    ...(first === undefined
      ? []
      : [
          `countersign verify record records/${first.decision.id}/record.json --trust trust.json${flagsOf(first, given)}`,
        ]),
    'cosign verify-blob-attestation --key keys/NAME.pub --bundle records/ID/record.json --trusted-root trusted_root.json \\',
    '  --type https://countersign.dev/attestation/deployment-decision/v1 records/ID/set.txt',
    '```',
    ...(records.some(({ decision }) => isLarge(decision.set))
      ? ['', 'The records of large changes have the type `…/deployment-decision/v2`.']
      : []),
  ].join('\n')}\n`;
}
