// SPDX-License-Identifier: Apache-2.0
// Resolves the references of a Flux source to ConfigMaps, Secrets and other objects. Rendering has no cluster, so the user passes these
// objects as files.
import { type Document, fieldOf, type JsonValue } from '../../manifest/index.ts';
import { utf8OrUndefined } from '../text.ts';
import type { GitOpsContext } from './context.ts';
import type { SpecNode } from './spec.ts';

/** The values of a ConfigMap or Secret by key; undefined for binary values. */
export type ConfigData = Readonly<Record<string, string | undefined>>;

/**
 * Finds the object that a reference names by `kind` and `name` among the objects that were passed as files; undefined if it is missing.
 * @param api the beginning of its `apiVersion`
 * @param namespace the namespace of the referring object, which is used if the reference has none
 * @throws {EngineError} RENDER_SOURCE if several objects match
 */
export function referencedObject(
  reference: SpecNode,
  api: string,
  namespace: string | undefined,
  context: GitOpsContext,
): Document | undefined {
  const [kind, name] = [reference.at('kind').requiredText(), reference.at('name').requiredText()];
  const wanted = reference.at('namespace').text() ?? namespace;
  const named = context.objects.filter(
    ({ id }) => id?.name === name && id.kind === kind && id.apiVersion.startsWith(api),
  );
  // The best match wins: the same namespace, then a missing namespace, then any other. The last only counts for a required object, which a
  // parent Kustomization may move into the right namespace. An optional object may really be missing.
  const isNeeded = !reference.at('optional').flag();
  const best =
    [
      named.filter(({ id }) => id?.namespace === wanted),
      named.filter(({ id }) => id?.namespace === undefined || wanted === undefined),
      isNeeded ? named : [],
    ].find((list) => list.length > 0) ?? [];
  const fitting = distinct(context.nearest?.(best) ?? best);
  if (fitting.length < 2) return fitting[0];
  return reference.refuse(
    `refers to ${kind} ${JSON.stringify(name)}, but ${fitting.length} objects with this name were passed`,
    'pass only the right object, and set its namespace',
  );
}

/** Removes duplicates, since two files may contain the same object. Its labels and its namespace do not change what it provides. */
const distinct = (documents: readonly Document[]): readonly Document[] => [
  ...new Map(
    documents.map((one) => [JSON.stringify({ ...Object(one.value), metadata: null }), one]),
  ).values(),
];

export function configDataOf({ value, id }: Document): ConfigData {
  const encoded = textsOf(fieldOf(value, 'data'));
  if (id?.kind !== 'Secret') return encoded;
  const decoded = Object.entries(encoded).map(
    ([key, text]) => [key, utf8OrUndefined(Buffer.from(text, 'base64'))] as const,
  );
  return { ...Object.fromEntries(decoded), ...textsOf(fieldOf(value, 'stringData')) };
}

/** The items of a list in an object that a source refers to. Anything but a list has none. */
export function itemsOf(value: JsonValue | undefined, key: string): readonly JsonValue[] {
  const list = fieldOf(value, key);
  return Array.isArray(list) ? list : [];
}

const textsOf = (value: JsonValue | undefined): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(Object(value)).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
