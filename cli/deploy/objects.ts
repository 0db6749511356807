// SPDX-License-Identifier: Apache-2.0
// Prepares objects for applying: in their order, with the values that a set leaves out.
import { at, isRecord, textAt, textsAt } from '../../base/json/fields.ts';
import { parseJsonBytes } from '../../base/json/parse.ts';
import { parsePointer } from '../../base/json/pointer.ts';
import { isSecretId } from '../../engine/delivery/drift/inspection.ts';
import { splitObjectId } from '../../engine/delivery/ids.ts';
import { exactText, parseExact } from '../../engine/record/canonical.ts';
import { isEncrypted } from '../../engine/record/secret.ts';
import { unpinnedPaths } from '../../engine/record/unpinned.ts';
import { UsageError } from '../exit.ts';
import { objectName } from '../people/sets/change_text.ts';
import type { ClusterObjects } from './cluster.ts';
import type { Objects } from './deployment.ts';

/** Kinds that others depend on come first. `*` stands for all kinds that are not listed. Those that intercept requests come last. */
const ORDER =
  `Namespace CustomResourceDefinition PriorityClass RuntimeClass StorageClass IngressClass NetworkPolicy ResourceQuota
  LimitRange ServiceAccount Secret ConfigMap PersistentVolume PersistentVolumeClaim ClusterRole Role ClusterRoleBinding RoleBinding
  Service DaemonSet Deployment StatefulSet * APIService MutatingWebhookConfiguration ValidatingWebhookConfiguration`.split(
    /\s+/,
  );

export function inApplyOrder(ids: Iterable<string>): readonly string[] {
  const rank = (id: string): number => {
    const { kind } = splitObjectId(id);
    return ORDER.indexOf(ORDER.includes(kind) ? kind : '*');
  };
  return [...ids].sort((a, b) => rank(a) - rank(b));
}

export const annotationOf = (json: Uint8Array, key: string): string | undefined =>
  textAt(parseJsonBytes(json), 'metadata', 'annotations', key);

export const isHookObject = (json: Uint8Array): boolean =>
  (annotationOf(json, 'helm.sh/hook') ?? annotationOf(json, 'argocd.argoproj.io/hook')) !== undefined;

export const isKeptObject = (json: Uint8Array): boolean =>
  annotationOf(json, 'helm.sh/resource-policy')?.trim().toLowerCase() === 'keep';

export const only = (objects: Objects, isWanted: (id: string, json: Uint8Array) => boolean): Objects =>
  new Map([...objects].filter(([id, json]) => isWanted(id, json)));

/** The objects of the set in force that go away if only these ids stay. */
export const leftBehind = (running: Objects | undefined, staying: Objects): readonly string[] => [
  ...only(
    running ?? new Map(),
    (id, json) => !staying.has(id) && !isHookObject(json) && !isKeptObject(json),
  ).keys(),
];

const bytesOf = (value: unknown): Uint8Array => Buffer.from(exactText(value));

/**
 * Moves `stringData` of Secrets to `data`. Server-side apply would otherwise never remove a key.
 * @throws {UsageError} for an encrypted value, which would replace the real one
 */
export function withEncodedSecrets(objects: Objects): Objects {
  return new Map(
    [...objects].map(([id, json]) => {
      if (!isSecretId(id)) return [id, json];
      const { data, stringData, ...rest }: Record<string, unknown> = Object(parseExact(json));
      const texts = Object.entries(isRecord(stringData) ? stringData : {});
      const encoded = texts.map(([key, text]) => [key, Buffer.from(String(text ?? '')).toString('base64')]);
      const values: Record<string, unknown> = { ...Object(data), ...Object.fromEntries(encoded) };
      const forms = Object.values(values).flatMap((one) => [
        String(one),
        Buffer.from(String(one), 'base64').toString(),
      ]);
      if (forms.some((text) => isEncrypted(text) || text.includes('**SOPS**')))
        throw new UsageError(
          `${objectName(id)} is encrypted`,
          'let Flux decrypt it with --gitops, or apply it with your own -- COMMAND',
        );
      return [id, bytesOf({ ...rest, data: values })];
    }),
  );
}

/** Turns the lists of keys that a set has for a Secret into `data` and `stringData` again. Other objects stay as they are. */
export function withSecretValues(
  id: string,
  json: Uint8Array,
  valueOfKey: (key: string) => string,
): Uint8Array {
  if (!isSecretId(id)) return json;
  const secret: Record<string, unknown> = Object(parseExact(json));
  const keys = ['data', 'stringData'].flatMap((field) => textsAt(secret, field));
  const { stringData: _keys, sops: _sops, ...rest } = secret;
  return bytesOf({ ...rest, data: Object.fromEntries(keys.map((key) => [key, valueOfKey(key)])) });
}

/**
 * Completes the objects of a stored set with the cluster's values: a set has neither the values of Secrets nor random ones.
 * Rejects with {UsageError} if the cluster lacks such a value
 */
export async function withLiveValues(
  objects: Objects,
  cluster: ClusterObjects | undefined,
): Promise<Objects> {
  const completed = new Map(objects);
  for (const [id, json] of objects) {
    const open = unpinnedPaths({ json, value: parseJsonBytes(json) }).map(parsePointer);
    if (!isSecretId(id) && open.length === 0) continue;
    const live = await cluster?.read(id);
    const liveText = (steps: readonly string[]): string => {
      const value = valueAt(live, steps);
      if (typeof value === 'string') return value;
      throw new UsageError(
        `the earlier value of ${steps.join('.')} in ${objectName(id)} is unknown: no record stores it, and the cluster does not show it`,
        'check out the earlier manifests, and deploy them as a new change with --revision TEXT',
      );
    };
    const object = parseExact(withSecretValues(id, json, (key) => liveText(['data', key])));
    for (const steps of open)
      Reflect.set(Object(valueAt(object, steps.slice(0, -1))), steps.at(-1) ?? '', liveText(steps));
    completed.set(id, bytesOf(object));
  }
  return completed;
}

/** The value below the steps of a JSON pointer. */
export const valueAt = (value: unknown, steps: readonly string[]): unknown =>
  steps.reduce((inner, step) => (Array.isArray(inner) ? inner[Number(step)] : at(inner, step)), value);
