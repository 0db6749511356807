// SPDX-License-Identifier: Apache-2.0
// The form in which the webhook holds the objects that it has read back from the API server. The content is compressed, because a server
// holds every object of its protected namespaces, and needs the content only when the object or its approved version changes.
import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { compress, decompress } from '../../../base/compressed.ts';
import { at, type Fields, isRecord, listAt, textAt } from '../../../base/json/fields.ts';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { exactText } from '../../record/canonical.ts';
import { groupOf } from '../../schema/table.ts';
import type { AdmittedObject } from '../actor/request.ts';
import { hasFailed, isAvailable, isUpdated } from './available.ts';
import { type Pods, podsOf, reportsFailure } from './pods.ts';

/** An object without its status. The same content is the same value, so results can be cached by it. */
export interface StoredContent {
  /** Compressed JSON. */
  readonly packed: string;
  readonly digest: string;
  readonly apiVersion: string;
  readonly uid: string;
  readonly createdMs: number;
  /** Whether the object is being deleted. */
  readonly isEnding: boolean;
  /** For a HorizontalPodAutoscaler: the id of the workload that it scales. */
  readonly scales?: string;
}

export interface StoredObject {
  readonly content: StoredContent;
  /** False for a workload that does not run its current template yet. */
  readonly isAvailable: boolean;
  /** True for a StatefulSet or DaemonSet whose pods were all made from its current template. */
  readonly isUpdated: boolean;
  /** True for a Job that has failed for good. */
  readonly hasFailed: boolean;
  /** Only for a workload that keeps pods running. */
  readonly pods?: Pods;
  /** For any other object: whether its status says that its pods fail. */
  readonly isFailing?: true;
}

/** Packs an object from the API server. `before`, or its content, is reused if only the status has changed. */
export function storedObjectOf(object: Fields, before?: StoredObject): StoredObject {
  const text = textOf(withoutStatus(object));
  const digest = hash('sha256', text, 'binary');
  const content = before?.content.digest === digest ? before.content : contentOf(object, text, digest);
  const state = {
    isAvailable: isAvailable(object),
    isUpdated: isUpdated(object),
    hasFailed: hasFailed(object),
  };
  const pods = podsOf(object, before?.pods);
  const stored: StoredObject = {
    content,
    ...state,
    ...(pods ? { pods } : reportsFailure(object) && { isFailing: true }),
  };
  return before?.content === content && isDeepStrictEqual(before, stored) ? before : stored;
}

function contentOf(object: Fields, text: string, digest: string): StoredContent {
  const target = object['kind'] === 'HorizontalPodAutoscaler' && at(object, 'spec', 'scaleTargetRef');
  const scales = isRecord(target) && [
    groupOf(textAt(target, 'apiVersion') ?? ''),
    target['kind'],
    at(object, 'metadata', 'namespace'),
    target['name'],
  ];
  return {
    packed: compress(text, `stored ${object['kind']}`),
    digest,
    apiVersion: textAt(object, 'apiVersion') ?? '',
    uid: textAt(object, 'metadata', 'uid') ?? '',
    createdMs: Date.parse(textAt(object, 'metadata', 'creationTimestamp') ?? ''),
    isEnding: at(object, 'metadata', 'deletionTimestamp') !== undefined,
    ...(scales && { scales: scales.join('/') }),
  };
}

export function unpack({ packed }: StoredContent): AdmittedObject {
  const json = decompress(packed);
  return { json, value: parseJsonBytes(json) };
}

/** JSON.stringify is faster, but throws for a bigint. */
function textOf(object: Fields): string {
  try {
    return JSON.stringify(object);
  } catch {
    return exactText(object);
  }
}

/** Leaves out all that changes with the status, and the debug containers that have ended. Kubernetes cannot remove those from a pod. */
function withoutStatus({ status, ...object }: Fields): Fields {
  const { resourceVersion: _version, ...metadata } = isRecord(object['metadata']) ? object['metadata'] : {};
  const managedFields = listAt(metadata, 'managedFields').flatMap((entry) => {
    if (at(entry, 'subresource') !== 'status') return [entry];
    const annotations = at(entry, 'fieldsV1', 'f:metadata', 'f:annotations');
    const fieldsV1 = { 'f:metadata': { 'f:annotations': annotations } };
    return annotations === undefined ? [] : [{ subresource: 'status', fieldsV1 }];
  });
  const ended = listAt(status, 'ephemeralContainerStatuses')
    .filter((one) => at(one, 'state', 'terminated') !== undefined)
    .map((one) => at(one, 'name'));
  const { spec } = object;
  const running = listAt(spec, 'ephemeralContainers').filter((one) => !ended.includes(at(one, 'name')));
  return {
    ...object,
    metadata: { ...metadata, managedFields },
    ...(ended.length > 0 && isRecord(spec) && { spec: { ...spec, ephemeralContainers: running } }),
  };
}

/** An entry of `managedFields`: who wrote which fields, and when. `fields` is the JSON text of the fields. */
export interface FieldWrite {
  readonly manager: string;
  readonly subresource: string;
  readonly timeMs: number;
  readonly fields: string;
}

/** The writes that an object records, the latest first. A writer chooses its manager's name, so they are hints and no proof. */
export const fieldWritesOf = (object: unknown): readonly FieldWrite[] =>
  listAt(object, 'metadata', 'managedFields')
    .map((entry) => ({
      manager: textAt(entry, 'manager') ?? '',
      subresource: textAt(entry, 'subresource') ?? '',
      timeMs: Date.parse(textAt(entry, 'time') ?? '') || 0,
      fields: JSON.stringify(at(entry, 'fieldsV1') ?? {}),
    }))
    .reverse()
    .sort((a, b) => b.timeMs - a.timeMs);

const MOST_CACHED = 8;
const cache = new WeakMap<StoredContent, readonly { keys: readonly unknown[]; paths: readonly string[] }[]>();

/** Computes a list of paths once for a content and the other values that it depends on (`keys`, compared by identity). */
export function cachedPaths(
  content: StoredContent,
  keys: readonly unknown[],
  compute: () => readonly string[],
): readonly string[] {
  const entries = cache.get(content) ?? [];
  const known = entries.find(
    (entry) => entry.keys.length === keys.length && entry.keys.every((key, index) => key === keys[index]),
  );
  if (known !== undefined) return known.paths;
  const paths = compute();
  cache.set(content, [{ keys, paths }, ...entries.slice(0, MOST_CACHED - 1)]);
  return paths;
}
