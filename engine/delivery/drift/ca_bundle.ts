// SPDX-License-Identifier: Apache-2.0
// Says whether a declared operator has written a `caBundle`. Kubernetes sends webhook configurations to no webhook, so only the field
// manager tells who wrote. A writer chooses that name: it exposes a mistake, but does not stop somebody who imitates the operator.
import { orUndefined } from '../../../base/error.ts';
import { at, isRecord } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { listIndexOf, parsePointer } from '../../../base/json/pointer.ts';
import type { DerivedWrites } from '../../config/delivery.ts';
import { ownerClaimsOf } from '../actor/derive/operators.ts';
import { isAtOrBelow } from '../compare/gap.ts';
import { fieldWritesOf } from './stored.ts';

export const isCaBundle = (path: string): boolean => path.endsWith('/caBundle');

/** Whether one of these entries covers the path, and its user manages the field at that path. */
export function isInjected(path: string, object: unknown, operators: readonly DerivedWrites[]): boolean {
  const steps = parsePointer(path);
  const owners = ownerClaimsOf(object).map(({ type }) => type);
  const managers = fieldWritesOf(object).filter(({ fields }) => manages(parseJson(fields), object, steps));
  return operators.some(
    (entry) =>
      (entry.paths?.some((allowed) => isAtOrBelow(steps, parsePointer(allowed))) ?? true) &&
      (entry.owner === undefined || owners.includes(entry.owner)) &&
      managers.some(({ manager }) => isManagerOf(entry, manager)),
  );
}

/** A program usually has the name of its service account, or some of its words: `cainjector` for `cert-manager-cainjector`. */
const isManagerOf = ({ user, manager }: DerivedWrites, name: string): boolean =>
  manager === undefined ? `-${user.split(':').at(-1)}-`.includes(`-${name}-`) : name === manager;

/** Whether `fieldsV1` has the field at a path of the value. An entry without children stands for all that is below it. */
function manages(fields: unknown, value: unknown, [step, ...rest]: readonly string[]): boolean {
  if (!isRecord(fields)) return false;
  if (step === undefined) return true;
  const below = Array.isArray(value) ? value[listIndexOf(step) ?? -1] : at(value, step);
  const key = Array.isArray(value) ? Object.keys(fields).find((one) => selects(one, below)) : `f:${step}`;
  const child = key === undefined ? undefined : at(fields, key);
  return (isRecord(child) && Object.keys(child).length === 0) || manages(child, below, rest);
}

/** Whether a key such as `k:{"name":"a"}` names this element of a list. */
function selects(key: string, element: unknown): boolean {
  const wanted: unknown = key.startsWith('k:') ? orUndefined(() => parseJson(key.slice(2))) : undefined;
  return isRecord(wanted) && Object.entries(wanted).every(([name, one]) => at(element, name) === one);
}
