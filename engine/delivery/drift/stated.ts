// SPDX-License-Identifier: Apache-2.0
// Reads the predicates of `drift/v1` and `comparison/v1` from statements of a ledger. Lists get them unverified, so any shape is accepted.
import { at, listAt, textAt, textsAt } from '../../../base/json/fields.ts';
import { COMPARISON_TYPE, type ComparisonPredicate, DRIFT_TYPE, type DriftPredicate } from './predicates.ts';

const hasTexts = (value: unknown, ...names: readonly string[]): boolean =>
  names.every((name) => textAt(value, name) !== undefined);
const hasScope = (value: unknown): boolean =>
  hasTexts(value, 'environment', 'time') &&
  typeof at(value, 'cluster') === 'object' &&
  at(value, 'cluster') !== null;
const isListOf = (value: unknown, isItem: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && listAt(value).every(isItem);
const hasTextList = (value: unknown, name: string): boolean =>
  Array.isArray(at(value, name)) && textsAt(value, name).length === listAt(value, name).length;

const isBegun = (one: unknown): boolean =>
  hasTexts(one, 'id', 'kind', 'since') &&
  hasTextList(one, 'paths') &&
  (at(one, 'by') === undefined || hasTexts(at(one, 'by'), 'user', 'under'));

const isDrift = (value: unknown): value is DriftPredicate =>
  hasScope(value) &&
  isListOf(at(value, 'began'), isBegun) &&
  isListOf(at(value, 'ended'), (one) => hasTexts(one, 'id', 'since'));

const isComparison = (value: unknown): value is ComparisonPredicate =>
  hasScope(value) &&
  ['same', 'differs', 'unknown'].includes(textAt(value, 'result') ?? '') &&
  ['objects', 'drift', 'unreadable', 'secrets'].every(
    (name) => typeof at(value, 'counts', name) === 'number',
  ) &&
  (at(value, 'gap') === undefined || hasTexts(at(value, 'gap'), 'from', 'to')) &&
  hasTextList(value, 'drift') &&
  isListOf(at(value, 'unreadable'), (one) => hasTexts(one, 'group', 'resource', 'why'));

/** Undefined for a statement of another type, and for a malformed one. */
export function statedDrift(statement: unknown): DriftPredicate | undefined {
  const predicate = at(statement, 'predicate');
  return at(statement, 'predicateType') === DRIFT_TYPE && isDrift(predicate) ? predicate : undefined;
}

/** Undefined for a statement of another type, and for a malformed one. */
export function statedComparison(statement: unknown): ComparisonPredicate | undefined {
  const predicate = at(statement, 'predicate');
  return at(statement, 'predicateType') === COMPARISON_TYPE && isComparison(predicate)
    ? predicate
    : undefined;
}
