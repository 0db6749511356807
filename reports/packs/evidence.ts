// SPDX-License-Identifier: Apache-2.0
// Makes the files of `report evidence`: a pack that lets an auditor trace each compliance control to signed records, and verify them
// offline.

import { join } from 'node:path';
import { jsonText } from '../../base/escape/json.ts';
import { markdownCode as code, markdownTable, markdownText } from '../../base/escape/markdown.ts';
import type { Problem } from '../../engine/error.ts';
import { isLarge } from '../../engine/record/listing.ts';
import {
  type AssessmentOptions,
  assessLedger,
  type FrameworkRequest,
  noRecords,
} from '../controls/assess.ts';
import { controlsCsv } from '../controls/csv.ts';
import type { Framework } from '../controls/framework.ts';
import { type ControlEvidence, evidenceFor, listed } from '../controls/listed.ts';
import type { EnvironmentAssessment } from '../html/controls/assessment.ts';
import { type PackedDecision, packPage } from '../html/controls/pack.ts';
import { appliedOf, type DeliveryLedgerEntry, type ShownGap } from '../ledger/delivered.ts';
import { driftWithin, type ShownDrift } from '../ledger/drifted.ts';
import type { DecisionRecord, Span } from '../ledger/recorded.ts';
import { revocationsIn } from '../ledger/revocations.ts';
import type { LedgerView } from '../ledger/scan.ts';
import type { ReportTrust } from '../ledger/trust.ts';
import { flagsOf } from '../ledger/verify.ts';
import { unsignedLines, waivedLine } from '../rules/waived.ts';
import { packChanges } from './changes.ts';
import { deliveryFiles, deliveryPath, driftLines, gapLines, provedText } from './delivery.ts';
import { keyFileOf, type OutFile, recordFiles, trustFiles } from './proofs.ts';

/** A pack with all its files except SHA256SUMS and its signature. */
export interface EvidencePack extends Pack {
  readonly files: readonly OutFile[];
  readonly problems: readonly Problem[];
}

/**
 * Assesses the ledger against a framework, keeping every record in memory, and builds the pack's files from the result. `evidence` lists
 * the decisions for each rule of each control. `stated` are the webhook's statements about applied sets, coverage gaps and drift.
 * Rejects as `assessLedger` does
 * @param options `isSigned` says whether the list of files will be signed
 */
export async function packEvidence(
  ledger: LedgerView,
  question: FrameworkRequest,
  { isSigned, ...assessing }: Pick<AssessmentOptions, 'onSurvey'> & { readonly isSigned: boolean },
): Promise<EvidencePack> {
  const { framework, span, given } = question;
  const [records, failing]: [DecisionRecord[], DecisionRecord[]] = [[], []];
  const {
    survey,
    gaps,
    frameworks: [assessed],
  } = await assessLedger(ledger, question, {
    ...assessing,
    frameworks: [framework],
    onRecord: (record, { state }) => {
      records.push(record);
      if (state === 'invalid') failing.push(record);
      return undefined;
    },
  });
  const [first] = records;
  if (first === undefined || assessed === undefined) throw noRecords();
  const { environments, problems } = assessed;
  const sets = new Set(records.map(({ decision }) => decision.set.digest.sha256));
  const delivered = await ledger.delivered(survey.deliveries, sets);
  const evidence = evidenceFor(assessed.controls, records, assessed.rules.actsAtAdmission);
  const assessment = { framework, from: span.from.toISOString(), to: span.to.toISOString(), environments };
  const example = { decision: first.decision, key: keyFileOf(first, given) };
  const applied = new Map(records.map((record) => [record, appliedOf(record.decision, delivered)]));
  const drift = driftWithin(delivered, span, given).filter(({ environment }) =>
    question.isAsked(environment),
  );
  const stated = [
    ...[...applied.values()].flat(),
    ...[...gaps, ...drift].flatMap(({ statements }) => statements),
  ];
  const pack = { framework, span, evidence, environments, records, failing, applied, gaps, drift, given };
  const changes = await packChanges(records, ledger.place);
  const page = packPage({ assessment, decisions: statesOf(pack), isSigned, example });
  const files = [
    { path: 'index.html', text: page },
    { path: 'controls.csv', text: controlsCsv(assessment) },
    { path: 'index.json', text: indexText(pack) },
    { path: 'report.md', text: reportText(pack, changes.lines) },
    ...records.flatMap((record) => recordFiles(join('records', record.decision.id), record)),
    ...changes.files,
    ...deliveryFiles(stated),
    ...trustFiles(given),
  ];
  return { ...pack, files, problems };
}

/** Each decision as `index.html` lists it: valid, invalid or revoked, and whether its objects were applied. */
function statesOf({ records, failing, applied, given }: Pack): readonly PackedDecision[] {
  const [invalid, revoked] = [new Set(failing), revocationsIn(records, given)];
  return records.map((record) => {
    const state = revoked.revokes(record) ? 'revoked' : 'valid';
    return {
      decision: record.decision,
      state: invalid.has(record) ? 'invalid' : state,
      applied: (applied.get(record) ?? []).map((one) => provedText(one, given)),
    };
  });
}

/** The content of a pack. `failing` records do not verify. `gaps` are times when changes could bypass the webhook. `given` is the trust. */
interface Pack {
  readonly framework: Framework;
  readonly span: Span;
  readonly evidence: readonly ControlEvidence[];
  readonly environments: readonly EnvironmentAssessment[];
  readonly records: readonly DecisionRecord[];
  readonly failing: readonly DecisionRecord[];
  /** For each decision, each cluster's latest statement on whether its objects were applied. */
  readonly applied: ReadonlyMap<DecisionRecord, readonly DeliveryLedgerEntry[]>;
  readonly gaps: readonly ShownGap[];
  readonly drift: readonly ShownDrift[];
  readonly given: ReportTrust;
}

/** The status of one control in each environment. It stands beside the passed rules, because those alone do not prove the control. */
const statusesOf = (id: string, environments: readonly EnvironmentAssessment[]) =>
  environments.flatMap(({ environment, controls }) =>
    controls
      .filter((control) => control.id === id)
      .map(({ status, reason, evidence }) => ({ environment, status, reason, requiredEvidence: evidence })),
  );

/** `index.json`: the controls, decisions and the webhook's statements, for programs. */
function indexText({
  framework,
  span,
  evidence,
  environments,
  records,
  failing,
  applied,
  gaps,
  drift,
  given,
}: Pack): string {
  const statuses = [...applied].flatMap(([{ decision }, some]) =>
    some.map((one) => ({ decision: decision.id, status: provedText(one, given), file: deliveryPath(one) })),
  );
  const coverageGaps = gaps.map(({ text, environments: names, results, statements }) => ({
    environments: names,
    gap: text,
    results,
    files: statements.map(deliveryPath),
  }));
  const index = {
    apiVersion: 'countersign.dev/v1alpha1',
    kind: 'EvidencePack',
    framework: framework.name,
    from: span.from.toISOString(),
    to: span.to.toISOString(),
    controls: evidence.map((control) => ({ ...control, statuses: statusesOf(control.id, environments) })),
    decisions: records.map(listed),
    failing: failing.map(({ decision }) => decision.id),
    ...(statuses.length > 0 && { applied: statuses }),
    ...(coverageGaps.length > 0 && { coverageGaps }),
    ...(drift.length > 0 && {
      drift: drift.map(({ environment, text, statements }) => ({
        environment,
        drift: text,
        files: statements.map(deliveryPath),
      })),
    }),
  };
  return `${jsonText(index, 2)}\n`;
}

/** `report.md`: the totals, each control's status and rules, and how to verify. Revoked records are left out of the verdict counts. */
function reportText(
  { framework, span, evidence, environments, records, failing, gaps, drift, given }: Pack,
  aboutChanges: readonly string[],
): string {
  const revocations = revocationsIn(records, given);
  const standing = records.filter((record) => !revocations.revokes(record));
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
    ...driftLines(drift),
    ...aboutChanges,
    ...evidence.flatMap(({ id, title, rules }) => [
      '',
      `## ${markdownText(id)}: ${markdownText(title)}`,
      '',
      ...statusesOf(id, environments).map(
        ({ environment = 'no environment', status, reason }) =>
          `- ${markdownText(environment)}: **${status}**, ${markdownText(reason)}`,
      ),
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
