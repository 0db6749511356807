// SPDX-License-Identifier: Apache-2.0
// Applies the fixes of several findings to one document in turn, and refuses a fix that would undo or misplace an earlier one.
import { isDeepStrictEqual } from 'node:util';
import { listIndexOf, parsePointer } from '../../base/json/pointer.ts';
import { isObject, type JsonValue } from '../manifest/document.ts';
import type { FixOperation } from './operation.ts';
import { applyOperation } from './patch.ts';
import { FixRefusal } from './refusal.ts';
import { valueAt } from './values.ts';

/** The fix of one finding. */
export interface FixProposal {
  /** The code of the rule. */
  readonly rule: string;
  /** The position of the YAML document in its file, and the pointer of the object in that document, such as an item of a List. */
  readonly index: number;
  readonly pointer: string;
  /** The pointer of a text that holds YAML, if the paths of the fix begin inside that text. */
  readonly inText?: string;
  readonly fix: readonly FixOperation[];
}

/** A path that a fix has changed. `value` is undefined if the fix removed the value there. */
interface Change {
  readonly rule: string;
  readonly steps: readonly string[];
  readonly value: JsonValue | undefined;
  /** Whether the change has shifted the indexes of other items in the same list. */
  readonly isShifting: boolean;
}

/** A value with the changes that fixes made to it so far. */
export interface FixedValue {
  readonly value: JsonValue;
  /** The changes by the pointer of their object. A fix can only contradict changes of the same object. */
  readonly changes: ReadonlyMap<string, readonly Change[]>;
}

/**
 * Applies the fix of a finding to a document that may already have other fixes.
 * @throws {FixRefusal} if the fix does not fit, or if it would undo an earlier one
 */
export function applyFix(fixed: FixedValue, { rule, pointer, fix }: FixProposal): FixedValue {
  const base = parsePointer(pointer);
  const earlier = fixed.changes.get(pointer) ?? [];
  const pending = fix.filter((operation) => !isAlreadyAppended(operation, earlier, base));
  refuseShifted(pending, earlier, base);
  let { value } = fixed;
  const changes: Change[] = [];
  for (const operation of pending) {
    const before = value;
    value = applyOperation(before, operation, base);
    changes.push(...changesOf(operation, { before, after: value, base }, rule));
  }
  const undone = earlier.find((change) => !isPreserved(change, value));
  if (undone !== undefined)
    throw new FixRefusal(`it contradicts the fix of ${undone.rule}, which was applied first`);
  return { value, changes: new Map(fixed.changes).set(pointer, [...earlier, ...changes]) };
}

/** A value with all fixes that fit. */
export function withFixes(value: JsonValue, proposals: readonly FixProposal[]): JsonValue {
  let fixed: FixedValue = { value, changes: new Map() };
  for (const proposal of proposals)
    try {
      fixed = applyFix(fixed, proposal);
    } catch (error) {
      if (!(error instanceof FixRefusal)) throw error;
    }
  return fixed.value;
}

/** Whether another fix has already appended the same item. Two rules may want the same item in a list. */
function isAlreadyAppended(
  operation: FixOperation,
  changes: readonly Change[],
  base: readonly string[],
): boolean {
  if (operation.op !== 'add' || !operation.path.endsWith('/-')) return false;
  const list = [...base, ...parsePointer(operation.path)].slice(0, -1);
  return changes.some(
    ({ steps, value }) =>
      isDeepStrictEqual(steps.slice(0, -1), list) && isDeepStrictEqual(value, operation.value),
  );
}

/** Refuses a fix whose path leads through a list in which an earlier fix has moved the items. */
function refuseShifted(
  fix: readonly FixOperation[],
  changes: readonly Change[],
  base: readonly string[],
): void {
  const shifted = changes.filter(({ isShifting }) => isShifting).map(({ steps }) => steps.slice(0, -1));
  if (shifted.length === 0) return;
  for (const { path } of fix) {
    const steps = [...base, ...parsePointer(path)];
    const isMoved = shifted.some(
      (list) =>
        isDeepStrictEqual(steps.slice(0, list.length), list) &&
        listIndexOf(steps[list.length] ?? '') !== undefined,
    );
    if (isMoved)
      throw new FixRefusal('an earlier fix has moved the items of the same list: run the command again');
  }
}

interface OperationEffect {
  readonly before: JsonValue;
  readonly after: JsonValue;
  readonly base: readonly string[];
}

/** The paths that one operation changed: none for `test`, two for `move`. A final `-` (append) becomes the index of the new item. */
function changesOf(operation: FixOperation, step: OperationEffect, rule: string): readonly Change[] {
  if (operation.op === 'test') return [];
  const steps = [...step.base, ...parsePointer(operation.path)];
  const from =
    operation.op === 'move' ? [removal([...step.base, ...parsePointer(operation.from)], step, rule)] : [];
  if (operation.op === 'remove') return [removal(steps, step, rule)];
  const list = valueAt(step.before, steps.slice(0, -1));
  const length = Array.isArray(list) ? list.length : 0;
  const last = steps.at(-1) === '-' ? String(length) : (steps.at(-1) ?? '');
  const place = [...steps.slice(0, -1), last];
  const isShifting = operation.op !== 'replace' && Array.isArray(list) && Number(last) < length;
  return [...from, { rule, steps: place, value: valueAt(step.after, place), isShifting }];
}

function removal(steps: readonly string[], { before }: OperationEffect, rule: string): Change {
  const isShifting = Array.isArray(valueAt(before, steps.slice(0, -1)));
  return { rule, steps, value: undefined, isShifting };
}

/** Whether an earlier change is still in the value; later fixes may add to it. `refuseShifted` protects changes that shifted a list. */
const isPreserved = ({ steps, value, isShifting }: Change, now: JsonValue): boolean =>
  isShifting || isWithin(value, valueAt(now, steps));

function isWithin(part: JsonValue | undefined, whole: JsonValue | undefined): boolean {
  if (Array.isArray(part) && Array.isArray(whole))
    return part.every((item, index) => isWithin(item, whole[index]));
  if (isObject(part) && isObject(whole))
    return Object.keys(part).every((key) => Object.hasOwn(whole, key) && isWithin(part[key], whole[key]));
  return isDeepStrictEqual(part, whole);
}
