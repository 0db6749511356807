// SPDX-License-Identifier: Apache-2.0
// A stored object does not say who wrote it, but an admission does. So the webhook notes short hashes (fingerprints) of two kinds of
// allowed writes in the timeline, and recognises them when it reads the object back:
// - An operator that may write a whole object. The content that it wrote does not count as drift.
// - A person who is on call, or who has broken the glass. Those values are drift, even where an autoscaler could have written them.
import { hash } from 'node:crypto';
import { at, type Fields, isRecord, textAt } from '../../../base/json/fields.ts';
import { listIndexOf, parsePointer } from '../../../base/json/pointer.ts';
import { exactText } from '../../record/canonical.ts';
import type { WriteRequest } from '../actor/request.ts';
import { comparedContent } from '../compare/free.ts';
import { changesOfUpdate } from '../compare/index.ts';
import type { Situation } from '../situation.ts';
import { type DeliveryEvent, type EventOf, GONE, UNAPPROVED } from '../timeline/events.ts';
import { nextTime, type Timeline } from '../timeline/timeline.ts';
import { type Inspection, isSecretId } from './inspection.ts';
import type { Override } from './predicates.ts';
import { fieldWritesOf } from './stored.ts';

const fingerprintOf = (value: unknown): string =>
  value === undefined ? GONE : hash('sha256', exactText(value), 'base64url').slice(0, 16);

export const valueAtPointer = (object: unknown, pointer: string): unknown =>
  parsePointer(pointer).reduce(
    (value, step) => (Array.isArray(value) ? value[listIndexOf(step) ?? -1] : at(value, step)),
    object,
  );

/** The fingerprint of an object as a change of the approved version with this digest, which is `''` if no set has the object. */
export function contentFingerprint(object: unknown, version: string): string {
  const { spec, metadata, ...content } = comparedContent(object);
  // The webhook does not see the object when it is scaled, when its pod is bound to a node, or when its status is written.
  const isPod = content['kind'] === 'Pod';
  const byStatus = fieldWritesOf(object).filter(({ subresource }) => subresource === 'status');
  const isByStatus = (key: string): boolean =>
    key === REVISION || byStatus.some(({ fields }) => fields.includes(JSON.stringify(`f:${key}`)));
  return fingerprintOf([
    ...[version, content, without(metadata, (key) => key === 'labels' || key === 'annotations')],
    without(spec, (key) => key === 'replicas' || (isPod && key === 'nodeName')),
    without(at(metadata, 'labels'), (key) => isPod && key.startsWith('topology.kubernetes.io/')),
    without(at(metadata, 'annotations'), isByStatus),
  ]);
}

const REVISION = 'deployment.kubernetes.io/revision';

const without = (fields: unknown, isLeftOut: (key: string) => boolean): Fields =>
  Object.fromEntries(Object.entries(isRecord(fields) ? fields : {}).filter(([key]) => !isLeftOut(key)));

/** A write is stored long before this time has passed since its admission. */
const STORED_MS = 3_600_000;

/** Drops the fingerprints of unapproved objects that are gone. Kubernetes does not send the webhook the deletions of its controllers. */
export function forgetDeleted({ situation: { timeline, now }, cluster }: Inspection): void {
  const before = new Date(now.getTime() - STORED_MS).toISOString();
  for (const [id, { digest, time }] of timeline.permitted)
    if (time < before && !timeline.claims.has(id) && (digest === GONE || cluster.read(id) === 'absent'))
      timeline.permitted.delete(id);
}

/** Whether the timeline has this fingerprint for an object. */
export const isPermitted = (id: string, fingerprint: string, { permitted }: Timeline): boolean =>
  permitted.get(id)?.digest.split(' ').includes(fingerprint) === true;

/**
 * The event that keeps the result of an allowed write from counting as drift; undefined if none is needed. An operator's write begins such
 * a chain, and other allowed writes continue it. The fingerprint of the stored object is kept, because the write may still fail.
 * @param version the approved version that the write applies, if it applies one
 */
export function permittedEvent(
  { id, object, old, subResource }: WriteRequest,
  { isOperator, version }: { readonly isOperator: boolean; readonly version?: string | undefined },
  { timeline, now }: Situation,
): DeliveryEvent | undefined {
  if (isSecretId(id) || subResource !== undefined || !(isOperator || timeline.permitted.has(id)))
    return undefined;
  const applied = appliedVersion(id, timeline);
  const event = (digest: string): DeliveryEvent | undefined =>
    timeline.permitted.get(id)?.digest === digest
      ? undefined
      : { kind: 'permitted', time: nextTime(timeline, now), objects: [[id, digest]] };
  if (object === undefined) return isOperator ? event(GONE) : undefined;
  const before = old && contentFingerprint(old.value, applied);
  const continues = before !== undefined && isPermitted(id, before, timeline);
  // An operator's write must not hide the drift of an approved object.
  const begins = isOperator && (applied === '' || timeline.drift.get(id)?.drift === undefined);
  if (!continues && !begins) return undefined;
  const after = contentFingerprint(object.value, version ?? applied);
  return continues && after === before ? undefined : event(continues ? `${after} ${before}` : after);
}

/** The digest of the approved version that an object was last admitted with; `''` if no set decides the object. */
function appliedVersion(id: string, { claims, seen }: Timeline): string {
  const [claimed = GONE, admitted = GONE] = [claims.get(id)?.digest, seen.get(id)?.digest];
  if (claimed === GONE) return '';
  return admitted === GONE || admitted === UNAPPROVED ? claimed : admitted;
}

type Change = EventOf<'overridden'>['changes'][number];

const MOST_CHANGES = 50;

/** The value at a path. The empty path stands for the existence of the object, by its uid. */
const markAt = (object: unknown, path: string): string =>
  fingerprintOf(
    path === '' ? object && (textAt(object, 'metadata', 'uid') ?? '') : valueAtPointer(object, path),
  );

/** The event for a write that only `onCall` or a break-glass allowed. A path keeps its first `before`, so that an undo is recognised. */
export function overrideEvent(
  request: WriteRequest,
  by: Override,
  { timeline, now }: Situation,
): DeliveryEvent | undefined {
  if (isSecretId(request.id) || request.operation === 'CONNECT') return undefined;
  const earlier = timeline.overridden.get(request.id)?.changes ?? [];
  const made = changesOf(request).map(([path, before, after]): Change => {
    const first = earlier.find(([known, , written]) => known === path && written === before);
    return [path, first?.[1] ?? before, after];
  });
  const others = earlier.filter(([path]) => !made.some(([changed]) => changed === path));
  const changes = [...made, ...others].filter(([, before, after]) => before !== after).slice(0, MOST_CHANGES);
  return { kind: 'overridden', id: request.id, time: nextTime(timeline, now), changes, ...by };
}

function changesOf({ object, old, subResource }: WriteRequest): readonly Change[] {
  if (subResource === 'scale') {
    // A Scale leaves out zero replicas.
    const replicas = (scale: unknown): string => fingerprintOf(at(scale, 'spec', 'replicas') ?? 0);
    return [['/spec/replicas', replicas(old?.value), replicas(object?.value)]];
  }
  const paths = old && object ? changesOfUpdate(old, object, []).map(({ path }) => path) : [''];
  return paths.map((path) => [path, markAt(old?.value, path), markAt(object?.value, path)]);
}

/** The paths at which an object still has the value that a person wrote. `object` is undefined if it is absent. */
export const overriddenPaths = ({ changes }: EventOf<'overridden'>, object: unknown): readonly string[] =>
  changes.filter(([path, , after]) => markAt(object, path) === after).map(([path]) => path);
