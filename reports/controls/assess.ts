// SPDX-License-Identifier: Apache-2.0
// The entry point of the compliance report: verifies the records of one Project, and decides for each environment whether they cover the
// controls (requirements) of a framework such as SOC 2. The commands and the web UI both use it. The ledger is read twice, so that no
// record has to stay in memory: a "survey" finds the environments, rules and revocations, and a second pass counts the records.

import { EngineError, type Problem } from '../../engine/error.ts';
import { isLarge } from '../../engine/record/listing.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import type { EnvironmentAssessment } from '../html/controls/assessment.ts';
import { gapLine, gapsWithin, type ShownGap } from '../ledger/delivered.ts';
import { type DecisionRecord, recordedOf } from '../ledger/recorded.ts';
import { type LedgerView, withLedger } from '../ledger/scan.ts';
import { type FindRulesOptions, findRules } from '../rules/known.ts';
import { noRules, noteRules } from '../rules/recorded.ts';
import { isBeforeProduction, rankOf } from '../tiers.ts';
import {
  type CountedRecord,
  type Counter,
  controlsIn,
  countRecord,
  emptyCounter,
  type MappedFramework,
} from './counter.ts';
import type { Framework } from './framework.ts';
import { mapControls, withKinds } from './mapping.ts';
import { withKindCounts } from './observed.ts';
import { type Selection, type Survey, surveyOf } from './survey.ts';
import { refuseUnknown, unknownControls, unknownRules } from './unknown.ts';

/** The inputs of a report. `found` is the Project, `span` the period, `given` the trusted keys, and `isAsked` selects environments. */
export interface AssessmentRequest extends Selection, Omit<FindRulesOptions, 'state' | 'recorded'> {
  readonly place: LedgerLocation;
  /** The name of the Project in the report. */
  readonly project: string | undefined;
}

export interface FrameworkRequest extends AssessmentRequest {
  readonly framework: Framework;
}

export interface AssessedFramework extends MappedFramework {
  readonly environments: readonly EnvironmentAssessment[];
  /** Faults in the controls file, and unknown controls in the user's rules. */
  readonly problems: readonly Problem[];
}

/** The frameworks to assess, with hooks for a caller that needs more than the statuses. */
export interface AssessmentOptions {
  readonly frameworks: readonly Framework[];
  /** Called before the records are counted. It may throw to cancel the assessment. */
  readonly onSurvey?: (survey: Survey) => void;
  /** Called for each record. It may return a second counter, besides the environment's, that the record is added to. */
  readonly onRecord?: (record: DecisionRecord, counted: CountedRecord) => Counter | undefined;
}

export interface AssessedLedger {
  readonly survey: Survey;
  /** Coverage gaps: the times in which changes could bypass the webhook. */
  readonly gaps: readonly ShownGap[];
  /** The counter of each environment, beginning with production. */
  readonly counters: ReadonlyMap<string | undefined, Counter>;
  readonly frameworks: readonly AssessedFramework[];
}

/** Assesses one framework. Rejects as `assessLedger` does */
export const assessProject = (request: FrameworkRequest): Promise<readonly AssessedFramework[]> =>
  withLedger(
    request.place,
    request.given,
    async (ledger) => (await assessLedger(ledger, request, { frameworks: [request.framework] })).frameworks,
  );

/**
 * Surveys the ledger, maps each framework's controls to rules, counts each record in the counter of its environment, and derives the
 * statuses from the counters. In an environment of the Project without records, every control has the status "gap" (no evidence).
 * Rejects with {EngineError} INPUT_EMPTY | POLICY_METADATA, or {AttestError} LEDGER_… | TRUST_…
 */
export async function assessLedger(
  ledger: LedgerView,
  request: AssessmentRequest,
  assessing: AssessmentOptions,
): Promise<AssessedLedger> {
  const { found, span, place, project, given, isAsked } = request;
  const survey = await surveyOf(ledger, request);
  assessing.onSurvey?.(survey);
  const declared = found?.project.environments ?? [];
  const names = [...declared.map(({ name }) => name).filter(isAsked), ...survey.environments];
  const rank = (name: string | undefined): number => (name === undefined ? -1 : rankOf(name, declared));
  const counters = new Map(names.sort((a, b) => rank(b) - rank(a)).map((name) => [name, emptyCounter()]));
  if (counters.size === 0) throw noRecords();
  // `known` holds the rules of today's policies and of past decisions. `withKinds` adds the object kinds that a framework gives a rule.
  const known = await findRules({ ...request, state: place.state, recorded: survey.rules });
  await refuseMisspelt(assessing.frameworks, known.codes, ledger);
  const mapped = assessing.frameworks.map((framework) => {
    const rules = withKinds(framework, known);
    return { framework, rules, controls: mapControls(framework, rules) };
  });
  await ledger.scan(span, async (stored) => {
    // `recordedOf` fails for an altered row. It runs before the filter, so that nobody can hide a row by changing its environment.
    const record = await recordedOf(ledger, stored);
    const { id, time, scope, set } = record.decision;
    const counter = counters.get(scope.environment);
    if (counter === undefined) return;
    // `state` is valid, invalid or revoked. Only a valid record's content is counted. `case` identifies the record in examples.
    const state = survey.stateOf(record);
    const counted = {
      case: {
        id,
        time,
        entry: stored.row.number,
        subject: scope.application ?? (isLarge(set) ? undefined : set.objects[0]?.id),
      },
      state,
      counted:
        state === 'valid'
          ? { ...withKindCounts(record), isBeforeProduction: isBeforeProduction(scope.environment, declared) }
          : undefined,
    };
    const further = assessing.onRecord?.(record, counted);
    countRecord(further === undefined ? [counter] : [counter, further], mapped, counted);
  });
  // With no sets requested, this returns only the webhook's statements about coverage gaps and their results.
  const stated = await ledger.delivered(
    survey.deliveries.filter(({ isDrift }) => !isDrift),
    new Set(),
  );
  const gaps = gapsWithin(stated, span, given).filter(({ environments }) => environments.some(isAsked));
  const frameworks = mapped.map((one) => ({
    ...one,
    environments: [...counters].map(([environment, counter]) => ({
      project,
      ...environmentOf(environment, counter, one, gaps),
    })),
    problems: [...one.framework.problems, ...unknownControls(one.framework, known.own)],
  }));
  return { survey, gaps, counters, frameworks };
}

/** The assessment of the records that one counter has counted in an environment. */
export function environmentOf(
  environment: string | undefined,
  counter: Counter,
  framework: MappedFramework,
  gaps: readonly ShownGap[],
): Omit<EnvironmentAssessment, 'project'> {
  const coverageGaps = gaps
    .filter(({ environments }) => environments.some((name) => name === environment))
    .map((gap) => gapLine(gap, environment));
  return {
    environment,
    decisions: counter.decisions,
    controls: controlsIn(counter, framework),
    ...(coverageGaps.length > 0 && { coverageGaps }),
    ...(counter.lifts.length > 0 && { lifts: counter.lifts }),
  };
}

/** The error for a selection without records. */
export const noRecords = (): EngineError =>
  new EngineError('INPUT_EMPTY', 'there are no records to report on', {
    hint: 'choose another period, or other environments',
  });

/** Throws if a framework names a rule that never existed. An unknown rule may have been removed, so all records are searched first. */
async function refuseMisspelt(
  frameworks: readonly Framework[],
  codes: ReadonlySet<string>,
  ledger: LedgerView,
): Promise<void> {
  if (frameworks.every((framework) => unknownRules(framework, codes).length === 0)) return;
  const ever = noRules();
  await ledger.scan({ from: new Date(0), to: new Date(LAST_MS) }, ({ decision }) =>
    noteRules(ever, decision),
  );
  for (const framework of frameworks) refuseUnknown(framework, new Set([...codes, ...ever.codes]));
}

/** The last time that a Date can hold. */
const LAST_MS = 8.64e15;
