// SPDX-License-Identifier: Apache-2.0
// Repeats recorded decisions. With the recorded policies the result must be the same. With other policies it shows what they would change.

import { at } from '../../base/json/fields.ts';
import { parseJsonBytes } from '../../base/json/parse.ts';
import { userInfoOf } from '../delivery/actor/index.ts';
import type { Evaluation } from '../evaluate/change.ts';
import { review } from '../evaluate/evaluator.ts';
import type { EnvironmentRules } from '../evaluate/rules.ts';
import { fieldOf, type JsonValue, textField } from '../manifest/document.ts';
import type { Policy } from '../policy/policy.ts';
import type { DecisionPredicate, RecordedFinding } from '../record/predicate.ts';
import { statementOf } from '../record/statement.ts';
import { openSchema } from '../schema/index.ts';
import { type ParsedInputs, readStoredInputs } from './inputs.ts';

/** A record and the inputs that were stored for it. */
export interface Replayable {
  readonly decision: DecisionPredicate;
  /** The signed statement. */
  readonly statement: Uint8Array;
  readonly inputs: Uint8Array;
}

/** The policies and settings that replace the recorded ones. */
export interface ReplacementPolicies {
  readonly policies: readonly Policy[];
  /** The new settings of the environment. Absent: the recorded ones are used. */
  readonly settings?: Pick<EnvironmentRules, 'enforcement' | 'failOn' | 'existing' | 'exemptions'>;
}

/** The names of the predicate fields that differ. Empty if the statement is the same, byte for byte. */
export type DifferingFields = readonly string[];

/**
 * Repeats a decision with the recorded policies and time, writes its statement again, and compares that with the signed one. Returns the
 * fields that differ, or `['statement']` if the bytes differ although no field of the predicate does.
 * @throws {EngineError} RECORD_SHAPE if the stored inputs cannot be read
 */
export function replaySame(record: Replayable, stored: readonly Policy[]): DifferingFields {
  const { decision, statement } = record;
  const policies = stored.map((policy, index) => withRecordedName(policy, decision.policies[index]));
  const { proved = {}, ...evaluated } = evaluateAgain(readStoredInputs(record.inputs), decision, {
    policies,
  });
  // Records of earlier versions list no evidence, and their stored inputs contain less of it.
  const evaluation = withRecordedFields(
    decision.evidence === undefined ? evaluated : { ...evaluated, proved },
    decision,
  );
  const { inputs, engine } = decision;
  const what =
    inputs === undefined
      ? undefined
      : { digest: inputs.digest.sha256, bytes: record.inputs, because: inputs.because ?? [] };
  const again = Buffer.from(statementOf(evaluation, engine, what));
  if (Buffer.compare(again, statement) === 0) return [];
  const [was, is] = [predicateIn(statement), predicateIn(again)];
  const keys = [...new Set([...Object.keys(was), ...Object.keys(is)])].sort();
  const differing = keys.filter((key) => JSON.stringify(was[key]) !== JSON.stringify(is[key]));
  return differing.length === 0 ? ['statement'] : differing;
}

/** A policy is stored once for its digest. Records may know it by other names, such as the absolute path that earlier versions wrote. */
function withRecordedName(
  policy: Policy,
  recorded: DecisionPredicate['policies'][number] | undefined,
): Policy {
  const { reference } = policy;
  if (recorded?.digest.sha256 !== reference.digest) return policy;
  const sources = recorded.sources.sha256;
  return { ...policy, reference: { ...reference, name: recorded.name, sources } };
}

/**
 * Copies from the record the fields that no evaluation computes: the application, the revision, and each policy's `content` digest. Only
 * environments with approvals or protection record that digest, but all environments share one stored policy.
 */
function withRecordedFields(
  { binding, ...evaluation }: Evaluation,
  { scope: { application }, change, policies, settingsDigest }: DecisionPredicate,
): Evaluation {
  const references = evaluation.decision.policies.map(({ content: _own, ...reference }, index) => {
    const content = policies[index]?.content?.sha256;
    return content === undefined ? reference : { ...reference, content };
  });
  return {
    ...evaluation,
    decision: { ...evaluation.decision, policies: references },
    // A server leaves the binding out of its records for earlier versions.
    ...(settingsDigest && binding && { binding }),
    ...(application !== undefined && { application }),
    ...(change?.id !== undefined &&
      change.system !== undefined &&
      change.trust && { revision: { id: change.id, system: change.system, trust: change.trust } }),
    ...(change && { purpose: change }),
  };
}

const predicateIn = (statement: Uint8Array): Readonly<Record<string, unknown>> =>
  Object(at(parseJsonBytes(statement), 'predicate'));

/**
 * Evaluates stored inputs with the time and id of their decision, and with the policies in `instead`, which may be the recorded ones.
 * `isMasked` says that the objects contain no secret values, so findings need no redaction.
 */
export function evaluateAgain(
  stored: ParsedInputs,
  decision: DecisionPredicate,
  instead: ReplacementPolicies,
): Evaluation {
  const { environment, projectDigest, strictErrors, schemaMinor, standing, isEvaluatedAsBefore } =
    stored.rules;
  const { enforcement, failOn, existing, exemptions } = instead.settings ?? stored.rules;
  const rules: EnvironmentRules = {
    policies: instead.policies,
    isMasked: true,
    ...(stored.rules.actors === undefined ? {} : { actors: stored.rules.actors }),
    enforcement,
    ...(existing === undefined ? {} : { existing }),
    ...(exemptions === undefined ? {} : { exemptions }),
    ...(isEvaluatedAsBefore === undefined ? {} : { isEvaluatedAsBefore }),
    ...(failOn === undefined ? {} : { failOn }),
    ...(environment === undefined ? {} : { environment }),
    ...(projectDigest === undefined ? {} : { projectDigest }),
    ...(stored.rules.process && { process: stored.rules.process }),
    ...(stored.rules.binding && { binding: stored.rules.binding }),
    ...(strictErrors === undefined ? {} : { strictErrors }),
    ...(standing === undefined ? {} : { standing }),
    ...(schemaMinor === undefined ? {} : { schema: openSchema({ minor: schemaMinor, enforcement }) }),
  };
  const facts = { time: new Date(decision.time), id: decision.id };
  return review(rules, stored.change, facts, stored.rules.unmapped);
}

/** The difference between a recorded decision and the new one. */
export interface ReplayChange {
  readonly id: string;
  readonly time: string;
  readonly environment?: string;
  readonly was: DecisionPredicate['verdict'];
  readonly now: DecisionPredicate['verdict'];
  /** Rules that deny now and did not before, sorted. */
  readonly denying: readonly string[];
  /** Rules that denied before and do not now, sorted. */
  readonly allowing: readonly string[];
  /** The teams of the objects, according to their label, sorted. */
  readonly teams: readonly string[];
}

/**
 * Repeats a decision with other policies, and reports both verdicts and the rules that have started or stopped denying.
 * @param label the label that contains the team of an object
 */
export function replayInstead(record: Replayable, instead: ReplacementPolicies, label: string): ReplayChange {
  const {
    rules: { isEvaluatedAsBefore: _before, ...rules },
    change,
  } = readStoredInputs(record.inputs);
  // The flags that make a replay imitate older versions of Countersign are removed, so new policies see the objects as they would today.
  const documents = change.documents.map(
    ({ isReadAsBefore: _, isSopsDenied: _denied, isReadWithoutFragments: _without, ...document }) => document,
  );
  // Old inputs have no actor (the classified sender of the request). With `user`, the evaluator derives one.
  const request = change.actor === undefined ? change.request?.() : undefined;
  const user = request && userInfoOf(parseJsonBytes(request));
  const stored = { rules, change: { ...change, documents, ...(user && { user }) } };
  const { decision } = record;
  const now = evaluateAgain(stored, decision, instead).decision;
  const [before, after] = [
    denyingRules(decision.findings, decision.omittedFindings),
    denyingRules(now.findings),
  ];
  const { environment } = decision.scope;
  const teams = stored.change.documents.flatMap(({ value }) => teamOf(value, label));
  return {
    id: decision.id,
    time: decision.time,
    ...(environment === undefined ? {} : { environment }),
    was: decision.verdict,
    now: now.verdict,
    denying: [...after].filter((rule) => !before.has(rule)).sort(),
    allowing: [...before].filter((rule) => !after.has(rule)).sort(),
    teams: [...new Set(teams)].sort(),
  };
}

function denyingRules(
  findings: readonly Pick<RecordedFinding, 'rule' | 'result'>[],
  omitted: DecisionPredicate['omittedFindings'] = [],
): ReadonlySet<string> {
  const denies = ({ result }: Pick<RecordedFinding, 'result'>): boolean =>
    result === 'fail' || result === 'error';
  return new Set([...findings, ...omitted].filter(denies).map(({ rule }) => rule));
}

function teamOf(value: JsonValue, label: string): readonly string[] {
  const team = textField(fieldOf(fieldOf(value, 'metadata'), 'labels'), label);
  return team === undefined ? [] : [team];
}
