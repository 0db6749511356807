// SPDX-License-Identifier: Apache-2.0
// Makes the files of `report sample`: draws a reproducible sample of allowed changes for an auditor, and writes a page and the signed
// record for each.

import { join } from 'node:path';
import { markdownCode as code, markdownTable } from '../../base/escape/markdown.ts';
import { EngineError } from '../../engine/index.ts';
import { readDecision } from '../../engine/record/predicate.ts';
import { appliedOf, gapsWithin, type ShownGap } from '../ledger/delivered.ts';
import { driftWithin, type ShownDrift } from '../ledger/drifted.ts';
import { type DecisionRecord, recordedOf, type Span } from '../ledger/recorded.ts';
import { revocationsIn } from '../ledger/revocations.ts';
import type { LedgerView } from '../ledger/scan.ts';
import type { ReportTrust } from '../ledger/trust.ts';
import { checksOf, flagsOf } from '../ledger/verify.ts';
import { unsignedLines, waivedLine } from '../rules/waived.ts';
import { packChanges } from './changes.ts';
import { deliveryFiles, driftLines, gapLines, provedText } from './delivery.ts';
import { admissionsAfter, sampledChangePage } from './page.ts';
import {
  draw,
  type Reconciliation,
  reconcile,
  type SampleCandidate,
  sampleCandidateOf,
} from './population.ts';
import { keyFileOf, type OutFile, recordFiles, trustFiles } from './proofs.ts';

/** The changes to draw from, and how: `count` changes of the period `span`. The same `seed` draws the same changes. */
export interface SampleRequest {
  /** The requested environments as text, for the index page. `isAsked` does the selecting. */
  readonly pattern: string;
  readonly isAsked: (environment: string | undefined) => boolean;
  readonly span: Span;
  readonly count: number;
  readonly seed: string;
  /** A file with a list of changes to compare with the records. */
  readonly changes?: string | undefined;
}

/** A sample with all its files except SHA256SUMS and its signature. */
export interface Sample extends Summary {
  readonly files: readonly OutFile[];
}

/** Changes that were decided in the period may have been admitted or revoked after it. */
const untilNow = ({ span }: SampleRequest, { now }: ReportTrust): Span => ({
  from: span.from,
  to: new Date(now.getTime() + 1),
});

/** The allowed changes that no record revokes, and the number of all decisions about changes. */
async function populationOf(
  ledger: LedgerView,
  asked: SampleRequest,
  given: ReportTrust,
): Promise<Pick<Summary, 'within' | 'population'>> {
  const allowed: SampleCandidate[] = [];
  const revoked = revocationsIn([], given);
  let within = 0;
  await ledger.scan(untilNow(asked, given), async (stored) => {
    // Building the inclusion proof fails for a row that was altered to take it out of the population.
    await ledger.bundle(stored.row);
    const { phase, time, scope, verdict, previous } = stored.decision;
    if (previous?.relation === 'revokes') revoked.add(await recordedOf(ledger, stored));
    // An audit evaluates what already runs, so its decisions are not changes.
    if (phase === 'audit' || Date.parse(time) >= asked.span.to.getTime() || !asked.isAsked(scope.environment))
      return;
    within++;
    if (verdict === 'allow') allowed.push(sampleCandidateOf(stored));
  });
  return {
    within,
    population: allowed.filter(({ environment, digest }) => !revoked.has(environment, digest)),
  };
}

/**
 * Collects the allowed changes, draws from them by the seed, verifies each drawn record against the `given` trust, and builds the files.
 * Rejects with {EngineError} INPUT_EMPTY, or as `LedgerView.scan` and `reconcile` do
 */
export async function drawSample(
  ledger: LedgerView,
  asked: SampleRequest,
  given: ReportTrust,
): Promise<Sample> {
  const { within, population } = await populationOf(ledger, asked, given);
  if (population.length === 0)
    throw new EngineError('INPUT_EMPTY', 'there is no allowed change to draw from', {
      hint: 'choose another period, or other environments',
    });
  const reconciled = asked.changes === undefined ? undefined : reconcile(population, asked.changes);
  const records: DecisionRecord[] = [];
  for (const { entry } of draw(population, asked.count, asked.seed)) {
    const row = await ledger.row(entry);
    records.push(await recordedOf(ledger, { row, decision: readDecision(row.payload) }));
  }
  // A second scan finds when the webhook first admitted each object of a drawn change, and its statements on what was applied.
  const followed = records.map((record) => ({ record, admissions: admissionsAfter(record) }));
  const deliveries = await ledger.scan(untilNow(asked, given), ({ decision }) => {
    for (const { admissions } of followed) admissions.add(decision);
  });
  const delivered = await ledger.delivered(
    deliveries,
    new Set(records.map(({ decision }) => decision.set.digest.sha256)),
  );
  const gaps = gapsWithin(delivered, asked.span, given).filter(({ environments }) =>
    environments.some(asked.isAsked),
  );
  const drift = driftWithin(delivered, asked.span, given).filter(({ environment }) =>
    asked.isAsked(environment),
  );
  const drawn = followed.map((one) => ({
    ...one,
    checks: checksOf(one.record, given),
    applied: appliedOf(one.record.decision, delivered),
  }));
  const files = drawn.flatMap(({ record, checks, applied, admissions }) => {
    const folder = join('changes', record.decision.id);
    const page = sampledChangePage(record, checks, {
      admitted: admissions.found,
      applied: applied.map((one) => provedText(one, given)),
      key: keyFileOf(record, given),
      flags: flagsOf(record, given),
    });
    return [{ path: join(folder, 'page.md'), text: page }, ...recordFiles(folder, record)];
  });
  const failing = drawn
    .filter(({ checks }) => checks.some(({ holds }) => !holds))
    .map(({ record }) => record);
  const summary = {
    asked,
    within,
    population,
    drawn: records,
    failing,
    reconciled,
    gaps,
    drift,
  };
  const stated = [
    ...drawn.flatMap(({ applied }) => applied),
    ...[...gaps, ...drift].flatMap(({ statements }) => statements),
  ];
  const changes = await packChanges(records, ledger.place);
  const whole = [
    { path: 'index.md', text: indexPage(summary, changes.lines) },
    ...files,
    ...changes.files,
    ...deliveryFiles(stated),
    ...trustFiles(given),
  ];
  return { ...summary, files: whole };
}

/**
 * `within` counts all decisions about changes, and `population` is the allowed ones. `failing` are drawn records that do not verify. `gaps`
 * are times when changes could bypass the webhook. `reconciled` compares the population with the auditor's own list of changes.
 */
interface Summary {
  readonly asked: SampleRequest;
  readonly within: number;
  readonly population: readonly SampleCandidate[];
  readonly drawn: readonly DecisionRecord[];
  readonly failing: readonly DecisionRecord[];
  readonly reconciled: Reconciliation | undefined;
  readonly gaps: readonly ShownGap[];
  readonly drift: readonly ShownDrift[];
}

function indexPage(
  { asked, within, population, drawn, failing, reconciled, gaps, drift }: Summary,
  aboutChanges: readonly string[],
): string {
  const { pattern, span, seed, count } = asked;
  const bad = new Set(failing);
  return `${[
    `# Sample of changes`,
    '',
    `- environments: ${code(pattern)}; from ${span.from.toISOString()} up to ${span.to.toISOString()}`,
    `- ${within} decisions, of which ${population.length} allowed ones are the population`,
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
    ...driftLines(drift),
    ...aboutChanges,
    '',
    '## The population and the list of changes',
    '',
    ...reconciledLines(reconciled),
  ].join('\n')}\n`;
}

function reconciledLines(reconciled: Reconciliation | undefined): readonly string[] {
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
