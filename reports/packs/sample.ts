// SPDX-License-Identifier: Apache-2.0
// Draws a sample of allowed changes, and writes a page for each.
import { join } from 'node:path';
import { EngineError } from '../../engine/index.ts';
import { markdownCode as code, markdownTable } from '../../pages/escape/markdown.ts';
import type { LedgerPlace } from '../../project/ledger/place.ts';
import { appliedOf, gapsWithin, type ShownGap } from '../ledger/delivered.ts';
import type { Given } from '../ledger/given.ts';
import { checksOf, flagsOf } from '../ledger/held.ts';
import { type Recorded, type Span, statedBetween, withoutRevoked } from '../ledger/recorded.ts';
import { unsignedLines, waivedLine } from '../rules/waived.ts';
import { deliveryFiles, gapLines, provedText } from './delivery.ts';
import { admittedAfter, pageOf } from './page.ts';
import { draw, type Reconciled, reconcile } from './population.ts';
import { keyFileOf, type OutFile, recordFiles, trustFiles } from './proofs.ts';

/** The changes to draw from, and how to draw. */
export interface SampleRequest {
  /** The environments as the sample names them. */
  readonly pattern: string;
  readonly isAsked: (environment: string | undefined) => boolean;
  readonly span: Span;
  readonly count: number;
  readonly seed: string;
  /** A file with a list of changes to compare with the records. */
  readonly changes?: string | undefined;
}

/** A sample, with all its files but the seal. */
export interface Sample extends Summary {
  readonly files: readonly OutFile[];
}

/** Rejects with {EngineError} INPUT_EMPTY, or as `statedBetween` and `reconcile` do */
export async function drawSample(asked: SampleRequest, place: LedgerPlace, given: Given): Promise<Sample> {
  // Changes that were decided in the period may have been admitted after it.
  const untilNow = { from: asked.span.from, to: new Date(given.now.getTime() + 1) };
  const { records: all, delivered } = await statedBetween(place, untilNow, given);
  const gaps = gapsWithin(delivered, asked.span, given).filter(({ environments }) =>
    environments.some(asked.isAsked),
  );
  const within = all.filter(
    ({ decision }) =>
      // An audit judges what already runs, so its decisions are not changes.
      decision.phase !== 'audit' &&
      Date.parse(decision.time) < asked.span.to.getTime() &&
      asked.isAsked(decision.scope.environment),
  );
  const allowed = within.filter(({ decision }) => decision.verdict === 'allow');
  const population = withoutRevoked(allowed, all);
  if (population.length === 0)
    throw new EngineError('INPUT_EMPTY', 'there is no allowed change to draw from', {
      hint: 'choose another period, or other environments',
    });
  const reconciled = asked.changes === undefined ? undefined : reconcile(population, asked.changes);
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
  const summary = {
    asked,
    within,
    population,
    drawn: drawn.map(({ record }) => record),
    failing,
    reconciled,
    gaps,
  };
  const stated = [
    ...drawn.flatMap(({ applied }) => applied),
    ...gaps.flatMap(({ statements }) => statements),
  ];
  const whole = [
    { path: 'index.md', text: indexPage(summary) },
    ...files,
    ...deliveryFiles(stated),
    ...trustFiles(given),
  ];
  return { ...summary, files: whole };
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
