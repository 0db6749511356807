// SPDX-License-Identifier: Apache-2.0
// Where a finding is in its object, in a form that can be compared with a finding of another object.
import { isRecord, textAt } from '../../attest/members.ts';
import { exactText } from '../record/canonical.ts';
import type { Finding } from './finding.ts';
import { valueAt } from './inherited.ts';

/** A finding with what stands at its path. */
export interface Placed {
  readonly finding: Finding;
  /** The segments of the path. Empty for a finding without a path. */
  readonly segments: readonly string[];
  /** The same segments, with the name or the content of each list item instead of its position. Removing one item moves the others. */
  readonly named: readonly string[];
  /** The message without the positions of the path, for the same reason. */
  readonly message: string;
  readonly value: unknown;
}

/** Kubernetes gives the volume with the service account token a new name in each pod. */
const withoutRandom = (text: string): string =>
  text.replaceAll(/kube-api-access-[a-z0-9]{5}/g, 'kube-api-access');

/** Looks up the path of a finding in its object. */
export function placeOf(finding: Finding, object: unknown): Placed {
  const segments = finding.path?.split('/').slice(1) ?? [];
  const positions = new Set<string>();
  let value = object;
  const named = segments.map((segment) => {
    const isItem = Array.isArray(value);
    value = valueAt(value, [segment]);
    if (!isItem) return segment;
    positions.add(segment);
    return withoutRandom(`[${textAt(value, 'name') ?? exactText(value)}]`);
  });
  const message = finding.message.replaceAll(/(?<= )\d+(?=[ :,]|$)/g, (word) =>
    positions.has(word) ? '#' : word,
  );
  return { finding, segments, named, message: withoutRandom(message), value };
}

/** The same place, seen from inside a part of the object, such as its pod template. Undefined if the place is outside that part. */
export function placeWithin(placed: Placed, pointer: string): Placed | undefined {
  const prefix = pointer.split('/').slice(1);
  if (prefix.some((segment, index) => placed.segments[index] !== segment)) return undefined;
  return {
    ...placed,
    segments: placed.segments.slice(prefix.length),
    named: placed.named.slice(prefix.length),
  };
}

const CONTAINERS: ReadonlySet<unknown> = new Set(['containers', 'initContainers', 'ephemeralContainers']);
const SECTIONS: ReadonlySet<unknown> = new Set(['securityContext', 'resources', 'capabilities', 'metadata']);
const FREE_KEYS: ReadonlySet<unknown> = new Set(['labels', 'annotations']);

/**
 * Whether the value that a finding is about has not become worse.
 * - A list may lose items.
 * - Rules point at a container, a pod or one of their sections if something is missing there. The message then says what is missing, and
 *   other members may change.
 * - Of labels and annotations, only the keys that the message names count.
 * - Every other value must be the same.
 */
export function isValueKept(now: Placed, before: Placed): boolean {
  const { value, segments, finding } = now;
  if (Array.isArray(value) && Array.isArray(before.value)) return isAmong(value, before.value);
  if (FREE_KEYS.has(segments.at(-1)) && isRecord(value)) {
    const was: unknown = before.value;
    const named = Object.keys(value).filter((key) => finding.message.includes(key));
    return named.every((key) => value[key] === (isRecord(was) ? was[key] : undefined));
  }
  const isSection = SECTIONS.has(segments.at(-1)) || CONTAINERS.has(segments.at(-2));
  if (isRecord(value) && (isSection || Array.isArray(value['containers']))) return true;
  return exactText(value) === exactText(before.value);
}

/** Whether each item of a list is in another list. */
export function isAmong(items: readonly unknown[], others: readonly unknown[]): boolean {
  const known = new Set(others.map((item) => exactText(item)));
  return items.every((item) => known.has(exactText(item)));
}
