// SPDX-License-Identifier: Apache-2.0
// Turns the raw results of Rego rules into findings, with the environment's enforcement and Conftest's exceptions applied. Malformed
// results and errors of a policy become findings that block.
import { EngineError } from '../../error.ts';
import { type OfferedFix, readFix } from '../../fix/operation.ts';
import { withoutFragment } from '../../manifest/index.ts';
import type { RawResult } from '../../policy/policy.ts';
import type { Rule } from '../../policy/rule.ts';
import { type BuiltinFailure, isRegoObject, type RegoValue } from '../../rego/index.ts';
import { type Enforcements, enforcementAt, enforceOf } from './enforcement.ts';
import { limitedBy } from './fail_on.ts';
import {
  type Finding,
  type FindingObject,
  type FindingResult,
  SEVERITIES,
  type Severity,
} from './finding.ts';

/** The object, time and enforcement that raw results are turned into findings with. */
export interface FindingOptions {
  readonly object: FindingObject;
  readonly time: Date;
  readonly enforcement: Enforcements;
  /** The severity from which denials block. Absent: all of them block. */
  readonly failOn?: Severity | undefined;
  /** Set if findings keep the fixes that rules offer. At admission and in an audit, nobody could apply them. */
  readonly keepsFixes?: boolean;
  /** Set if findings that a milder enforcement keeps from denying are marked with `wouldDeny`. */
  readonly marksMilder?: boolean;
}

/** One message of a rule. `offered` is the fix for `check --fix` that came with it, or the reason why that fix is unusable. */
interface ResultItem {
  readonly message: string;
  readonly severity?: Severity;
  readonly path?: string;
  readonly offered?: OfferedFix;
}

/**
 * Turns the raw results for one object into findings. A result must be a set or list of strings or of `{msg, …}` objects. Any other result
 * becomes an `error`, which blocks, because its meaning is unknown.
 */
export function findingsOf(results: readonly RawResult[], options: FindingOptions): readonly Finding[] {
  const excepted = exceptions(results);
  return results
    .filter(({ entry }) => entry.effect !== 'exception')
    .flatMap((result) => fromResult(result, excepted, options));
}

/** The findings of one `deny` or `warn`. A denial is softened by an exception, then by the enforcement (`resultOf`), then by `failOn`. */
function fromResult(
  { entry, value }: RawResult,
  excepted: ReadonlySet<string>,
  options: FindingOptions,
): Finding[] {
  const { rule } = entry;
  const items = resultItems(value);
  if (items === undefined) return [malformed(rule, options.object)];
  // Conftest's `exception` names a rule by its suffix: "x" skips `deny_x` and `violation_x`, and "" skips the plain `deny`.
  const suffix =
    rule.style !== 'native' ? (/^(?:deny|violation)_(.+)$/.exec(lastOf(entry.path))?.[1] ?? '') : undefined;
  const isExcepted =
    entry.effect === 'fail' && suffix !== undefined && excepted.has(`${packageOf(entry.path)}/${suffix}`);
  const result = isExcepted ? 'skip' : resultOf(entry.effect === 'warn' ? 'warn' : 'fail', rule, options);
  const stated = rule.isSeverityAssumed ? undefined : rule.severity;
  const isMilder =
    options.marksMilder === true && !isExcepted && entry.effect !== 'warn' && result !== 'fail';
  return items.map((item) => ({
    rule: rule.code,
    result: limitedBy(options.failOn, result, item.severity ?? stated),
    message: item.message,
    severity: item.severity ?? rule.severity,
    controls: rule.controls,
    ...(rule.remedy === undefined ? {} : { remedy: rule.remedy }),
    object: options.object,
    ...(item.path === undefined ? {} : { path: item.path }),
    ...(isMilder && limitedBy(options.failOn, 'fail', item.severity ?? stated) === 'fail'
      ? { wouldDeny: true }
      : {}),
    ...(options.keepsFixes === true ? item.offered : {}),
  }));
}

const lastOf = (path: readonly string[]): string => path.at(-1) ?? '';
const packageOf = (path: readonly string[]): string => path.slice(0, -1).join('.');

function resultOf(result: 'fail' | 'warn', rule: Rule, options: FindingOptions): FindingResult {
  const enforcement = enforcementAt(enforceOf(options.enforcement, rule.code), options.time);
  if (enforcement === 'audit') return 'skip';
  if (enforcement === 'warn') return 'warn';
  // A rule only warns before the date in its metadata.
  const isEarly = rule.effectiveOn !== undefined && options.time.getTime() < Date.parse(rule.effectiveOn);
  return isEarly ? 'warn' : result;
}

/** The items of a result, or undefined if the result has another form. */
function resultItems(value: RegoValue): readonly ResultItem[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const items = value.map(readItem);
  return items.every((item) => item !== undefined) ? items : undefined;
}

function readItem(item: RegoValue): ResultItem | undefined {
  if (typeof item === 'string') return { message: item };
  if (!isRegoObject(item)) return undefined;
  const message = item['msg'];
  if (typeof message !== 'string') return undefined;
  const severity = SEVERITIES.find((known) => known === item['severity']);
  const { path, fix } = item;
  return {
    message,
    ...(severity === undefined ? {} : { severity }),
    ...(typeof path === 'string' && path.startsWith('/') ? { path: withoutFragment(path) } : {}),
    ...(fix === undefined ? {} : { offered: readFix(fix) }),
  };
}

/** The exceptions of Conftest's `exception` rules, as `<package>/<suffix of the rule's name>`. */
function exceptions(results: readonly RawResult[]): ReadonlySet<string> {
  const found = new Set<string>();
  for (const { entry, value } of results) {
    if (entry.effect !== 'exception' || !Array.isArray(value)) continue;
    for (const suffix of value.flatMap((list) => (Array.isArray(list) ? list : []))) {
      if (typeof suffix === 'string') found.add(`${packageOf(entry.path)}/${suffix}`);
    }
  }
  return found;
}

function malformed(rule: Rule, object: FindingObject): Finding {
  return {
    rule: rule.code,
    result: 'error',
    message: 'the rule did not return a set of messages or of objects with "msg" [POLICY_RESULT]',
    severity: rule.severity,
    controls: rule.controls,
    object,
  };
}

/** Turns an evaluation error into a finding that names the policy and blocks. */
export function errorFinding(policy: string, error: EngineError, object: FindingObject): Finding {
  return {
    rule: policy,
    result: 'error',
    message: `${policyLocationText(error)}${error.message} [${error.code}]`,
    severity: 'critical',
    controls: [],
    ...(error.hint === undefined ? {} : { remedy: error.hint }),
    object,
  };
}

/** Turns the failure of a builtin into a finding that blocks. Without the finding, a rule that should deny would silently pass. */
export function failureFinding(policy: string, failure: BuiltinFailure, object: FindingObject): Finding {
  const error = new EngineError('POLICY_EVALUATION', failure.message, {
    hint: 'an error in a builtin blocks: test the value before the call, or correct the rule',
    ...(failure.location === undefined ? {} : { location: failure.location }),
  });
  return errorFinding(policy, error, object);
}

/** The position in the policy, for the message. The location of the finding itself is the position in the manifest. */
function policyLocationText({ location }: EngineError): string {
  return location === undefined ? '' : `${location.file}:${location.line}:${location.column}: `;
}

/** Removes repeated findings, since two policies can report the same fault of an object (`manifest.kind`). */
export function dedupe(lists: readonly (readonly Finding[])[]): readonly Finding[] {
  const found = new Map<string, Finding>();
  for (const findings of lists)
    for (const finding of findings) {
      const key = JSON.stringify([finding.rule, finding.result, finding.path ?? '', finding.message]);
      if (!found.has(key)) found.set(key, finding);
    }
  return [...found.values()];
}
