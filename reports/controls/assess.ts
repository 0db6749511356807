// SPDX-License-Identifier: Apache-2.0
// Reads and verifies the records of one Project, and assesses each of its environments.

import { EngineError, type Problem } from '../../engine/error.ts';
import type { EnvironmentAssessment } from '../../pages/controls/assessment.ts';
import type { LedgerPlace } from '../../project/ledger/place.ts';
import { type Delivered, gapsWithin, type ShownGap } from '../ledger/delivered.ts';
import type { Given } from '../ledger/given.ts';
import { checksOf } from '../ledger/held.ts';
import {
  type Recorded,
  recordedBetween,
  type Span,
  statedBetween,
  withoutRevoked,
} from '../ledger/recorded.ts';
import { codesIn, findRules, type KnownRules, type RulesQuestion } from '../rules/known.ts';
import type { Framework } from './framework.ts';
import { type MappedControl, mapControls, withKinds } from './mapping.ts';
import { countKinds } from './observed.ts';
import { assessControl } from './status.ts';
import { refuseUnknown, unknownControls, unknownRules } from './unknown.ts';

export interface ProjectQuestion extends Omit<RulesQuestion, 'state' | 'records'> {
  readonly framework: Framework;
  readonly span: Span;
  readonly place: LedgerPlace;
  readonly given: Given;
  /** Whether the report is about an environment. Records without one are asked about with undefined. */
  readonly isAsked: (environment: string | undefined) => boolean;
  /** The name of the Project in the report. */
  readonly project: string | undefined;
}

export interface AssessedProject {
  readonly given: Given;
  readonly records: readonly Recorded[];
  readonly failing: readonly Recorded[];
  readonly delivered: readonly Delivered[];
  readonly gaps: readonly ShownGap[];
  readonly rules: KnownRules;
  readonly controls: readonly MappedControl[];
  readonly environments: readonly EnvironmentAssessment[];
  /** Faults in the controls file, and unknown controls in the user's rules. */
  readonly problems: readonly Problem[];
}

/**
 * An environment of the Project without records is assessed too, and has only gaps.
 * Rejects with {EngineError} INPUT_EMPTY | POLICY_METADATA, or {AttestError} LEDGER_… | TRUST_…
 */
export async function assessProject(question: ProjectQuestion): Promise<AssessedProject> {
  const { found, framework, span, place, project, given, isAsked } = question;
  const { records: all, delivered } = await statedBetween(place, span, given);
  const gaps = gapsWithin(delivered, span, given).filter(({ environments }) => environments.some(isAsked));
  const records = all.filter((one) => isAsked(environmentOf(one)));
  const declared = (found?.project.environments ?? []).map(({ name }) => name).filter(isAsked);
  const names = [...new Set([...declared, ...records.map(environmentOf)])];
  if (names.length === 0) throw noRecords();
  const failing = new Set(records.filter((record) => !isValid(record, given)));
  const rules = withKinds(framework, await findRules({ ...question, state: place.state, records }));
  await refuseMisspelt(framework, rules.codes, place);
  const controls = mapControls(framework, rules);
  const environments = names.map((environment) => {
    const own = records.filter((record) => environmentOf(record) === environment);
    const valid = own.filter((record) => !failing.has(record));
    const verified = withoutRevoked(valid, valid).map(countKinds);
    const invalid = own.filter((record) => failing.has(record)).map(({ decision }) => decision.id);
    const assessed = controls.map((control) => assessControl(control, { verified, invalid }, rules));
    const coverageGaps = gaps
      .filter(({ environments: names }) => names.some((name) => name === environment))
      .map(({ text }) => text);
    return {
      project,
      environment,
      decisions: own.length,
      controls: assessed,
      ...(coverageGaps.length > 0 && { coverageGaps }),
    };
  });
  const problems = [...framework.problems, ...unknownControls(framework, rules.own)];
  return { given, records, failing: [...failing], rules, controls, environments, problems, delivered, gaps };
}

export const noRecords = (): EngineError =>
  new EngineError('INPUT_EMPTY', 'there are no records to report on', {
    hint: 'choose another period, or other environments',
  });

const environmentOf = ({ decision }: Recorded): string | undefined => decision.scope.environment;

/** A verdict other than allow is not a fault, because a denial is evidence too. */
const isValid = (record: Recorded, given: Given): boolean =>
  checksOf(record, given).every(({ name, holds }) => holds || name === 'decision');

/** Earlier records may name rules of earlier policies. The whole ledger is read only if a rule is not known otherwise. */
async function refuseMisspelt(
  framework: Framework,
  codes: ReadonlySet<string>,
  place: LedgerPlace,
): Promise<void> {
  if (unknownRules(framework, codes).length === 0) return;
  const all = await recordedBetween(place, { from: new Date(0), to: new Date(LAST_MS) });
  refuseUnknown(framework, new Set([...codes, ...codesIn(all)]));
}

/** The last time that a Date can hold. */
const LAST_MS = 8.64e15;
