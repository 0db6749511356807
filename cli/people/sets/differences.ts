// SPDX-License-Identifier: Apache-2.0
// Compares two versions of an object, member by member.

import { isObject, type JsonValue } from '../../../engine/manifest/index.ts';
import { oneLine } from '../../../pages/escape/log.ts';

/** The most differences that are shown for one object. The others are only counted. */
const MOST = 20;
const WIDTH = 60;

/** One line for each member that was added, removed or changed, named by its JSON pointer. */
export function differences(before: JsonValue, now: JsonValue): readonly string[] {
  const found: string[] = [];
  compare(before, now, { path: '', found });
  const more = found.length - MOST;
  return more > 0 ? [...found.slice(0, MOST), `and ${more} more`] : found;
}

function compare(
  before: JsonValue | undefined,
  now: JsonValue | undefined,
  at: { readonly path: string; readonly found: string[] },
): void {
  const [was, is] = [membersOf(before), membersOf(now)];
  if (was !== undefined && is !== undefined && Array.isArray(before) === Array.isArray(now)) {
    for (const key of new Set([...was.keys(), ...is.keys()]))
      compare(was.get(key), is.get(key), {
        path: `${at.path}/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`,
        found: at.found,
      });
    return;
  }
  if (JSON.stringify(before) === JSON.stringify(now)) return;
  const change =
    before === undefined
      ? `${shown(now)} is new`
      : now === undefined
        ? `${shown(before)} is gone`
        : `${shown(before)} is now ${shown(now)}`;
  at.found.push(`${oneLine(at.path)}: ${change}`);
}

function membersOf(value: JsonValue | undefined): ReadonlyMap<string, JsonValue> | undefined {
  if (Array.isArray(value)) return new Map(value.map((item, index) => [String(index), item]));
  return isObject(value) ? new Map(Object.entries(value)) : undefined;
}

function shown(value: JsonValue | undefined): string {
  const text = JSON.stringify(value) ?? '';
  return oneLine(text.length > WIDTH ? `${text.slice(0, WIDTH)}…` : text);
}
