// SPDX-License-Identifier: Apache-2.0
// Adds up decision records for the compliance report. Each group of records, such as an environment, has a counter with one tally (running
// totals) for each control of a framework such as SOC 2. One pass over the ledger fills the counters of all groups and frameworks.
import type { ControlAssessment, CountedLift } from '../html/controls/assessment.ts';
import { type Case, type Cases, NO_CASES, withCase } from './cases.ts';
import type { Framework } from './framework.ts';
import { withLifts } from './lifts.ts';
import type { MappedControl } from './mapping.ts';
import { type CountedDecision, type Observation, observeRule, type RuleFacts } from './observed.ts';
import { isEvidence, shareOf } from './share.ts';
import { assessControl } from './status.ts';
import { addShare, emptyTally, type Tally } from './tally.ts';

/** The controls of a framework, each with the codes of its rules, and the metadata of those rules. */
interface Controls {
  readonly rules: RuleFacts;
  readonly controls: readonly MappedControl[];
}

/** A framework with the rules of its controls. */
export interface MappedFramework extends Controls {
  readonly framework: Framework;
}

/** `invalid`: the record fails verification. `revoked`: a later record revokes it. */
export type RecordState = 'valid' | 'invalid' | 'revoked';

/** The running totals of one group of records. */
export interface Counter {
  decisions: number;
  invalid: Cases;
  lifts: readonly CountedLift[];
  readonly tallies: Map<MappedControl, Tally>;
}

export const emptyCounter = (): Counter => ({
  decisions: 0,
  invalid: NO_CASES,
  lifts: [],
  tallies: new Map(),
});

function tallyIn({ tallies }: Counter, control: MappedControl): Tally {
  const known = tallies.get(control);
  if (known !== undefined) return known;
  const tally = emptyTally(control);
  tallies.set(control, tally);
  return tally;
}

/** One record to count. `case` is a short reference to it, for examples in the report. Only a valid record has `counted`, its content. */
export interface CountedRecord {
  readonly case: Case;
  readonly state: RecordState;
  readonly counted: CountedDecision | undefined;
}

/**
 * Adds one record to the counters of all groups that it belongs to. Its `share` in a control is what the control's rules and processes did
 * in that decision. Invalid and revoked records have no share, and neither has a check or admission that ended in an error.
 */
export function countRecord(
  counters: readonly Counter[],
  frameworks: readonly Controls[],
  record: CountedRecord,
): void {
  const { state, counted } = record;
  for (const counter of counters) {
    counter.decisions++;
    if (state === 'invalid') counter.invalid = withCase(counter.invalid, record.case);
    if (counted !== undefined) counter.lifts = withLifts(counter.lifts, counted.decision);
  }
  if (counted === undefined || !isEvidence(counted)) return;
  const observed = observer(counted);
  for (const { rules, controls } of frameworks)
    for (const control of controls) {
      const share = shareOf(
        control,
        counted,
        control.codes.map((code) => observed(code, rules)),
        rules,
      );
      for (const counter of counters) addShare(tallyIn(counter, control), share, record.case);
    }
}

/** Returns a cached `observeRule`, which works out what one rule did in this decision. Many controls share a rule. */
function observer(counted: CountedDecision): (code: string, facts: RuleFacts) => Observation {
  const known = new Map<RuleFacts, Map<string, Observation>>();
  return (code, facts) => {
    const byCode = known.get(facts) ?? new Map<string, Observation>();
    const observation = byCode.get(code) ?? observeRule(counted, code, facts);
    known.set(facts, byCode.set(code, observation));
    return observation;
  };
}

/** The status of each control of a framework in one group. */
export const controlsIn = (counter: Counter, { controls, rules }: Controls): readonly ControlAssessment[] =>
  controls.map((control) =>
    assessControl(control, { tally: tallyIn(counter, control), invalid: counter.invalid }, rules),
  );

/** The latest decisions of a group that are evidence for a control. */
export const proofsIn = (counter: Counter, control: MappedControl): readonly Case[] =>
  tallyIn(counter, control).proofs;

/**
 * Finds the full references for the ids of decisions that an assessment names as causes. It searches every list of examples in the tally:
 * invalid records, findings that were let through (`open`), and changes that missed a process, rule or requirement.
 */
export function causesIn(counter: Counter, control: MappedControl, ids: readonly string[]): readonly Case[] {
  const { open, processes, rules, requirements, unevaluated } = tallyIn(counter, control);
  const known = [
    counter.invalid,
    open,
    ...[...processes, ...rules].map(({ missed }) => missed),
    ...[unevaluated, ...requirements.map(({ missed }) => missed)].flatMap((groups) =>
      [...(groups?.values() ?? [])].map(({ cases }) => cases),
    ),
  ].flatMap(({ first }) => first);
  return ids.flatMap((id) => known.find((one) => one.id === id) ?? []);
}
