// SPDX-License-Identifier: Apache-2.0
// Reproduces Flux's `commonMetadata`, the labels and annotations that the controller adds to every object, so that the checked objects
// equal the applied ones.
import { EngineError } from '../../error.ts';
import { fieldOf, isObject, type JsonObject, type JsonValue } from '../../manifest/index.ts';
import type { KustomizeAfter } from '../program.ts';
import type { PostProcessingTools } from './pieces.ts';
import { parseKeepingNumbers } from './print.ts';

/** Labels and annotations that a controller sets on every object. */
export type CommonMetadata = Pick<KustomizeAfter, 'labels' | 'annotations'>;

/** Sets labels and annotations on an object. For a List, each item gets them instead of the List, as in Flux. */
export function withMetadata(value: JsonValue, { labels = {}, annotations = {} }: CommonMetadata): JsonValue {
  if (!isObject(value)) return value;
  const items = fieldOf(value, 'items');
  if (String(fieldOf(value, 'kind')).endsWith('List') && Array.isArray(items))
    return {
      ...value,
      items: items.map((item: JsonValue) => withMetadata(item, { labels, annotations })),
    };
  const metadata = fieldOf(value, 'metadata');
  const union = (key: string, more: Readonly<Record<string, string>>): JsonObject =>
    Object.keys(more).length === 0 ? {} : { [key]: { ...Object(fieldOf(metadata, key)), ...more } };
  return {
    ...value,
    metadata: { ...Object(metadata), ...union('annotations', annotations), ...union('labels', labels) },
  };
}

/** Gives an object a namespace unless it has one. helmfile does so for kinds without namespaces too. */
export function withNamespace(value: JsonValue, namespace: string): JsonValue {
  const metadata = fieldOf(value, 'metadata');
  if (!isObject(value) || !isObject(metadata) || fieldOf(metadata, 'namespace') !== undefined) return value;
  return { ...value, metadata: { ...metadata, namespace } };
}

/**
 * Refuses lists whose items lack the common metadata. Flux's kustomize-controller splits every object with `items`, whatever its kind,
 * and then sets the metadata on each item. Kustomize only does so for objects that are a List when it reads them.
 * @throws {EngineError} RENDER_SOURCE if an item lacks metadata that Flux would set
 */
export function refuseItemsWithoutMetadata(
  { labels = {}, annotations = {} }: CommonMetadata,
  { source, yaml }: PostProcessingTools,
): void {
  const has = (item: JsonValue, key: string, wanted: Readonly<Record<string, string>>): boolean =>
    Object.entries(wanted).every(
      ([name, value]) => fieldOf(fieldOf(fieldOf(item, 'metadata'), key), name) === value,
    );
  for (const { json, startLine } of yaml.read(source.bytes, source.name)) {
    const value = parseKeepingNumbers(json);
    const items = fieldOf(value, 'items');
    if (!Array.isArray(items)) continue;
    const isSet = items.every(
      (item: JsonValue) => has(item, 'labels', labels) && has(item, 'annotations', annotations),
    );
    if (isSet) continue;
    throw new EngineError(
      'RENDER_SOURCE',
      `Flux would add the common metadata to each item of this ${JSON.stringify(fieldOf(value, 'kind') ?? '')}, but Kustomize does not`,
      {
        location: { file: source.name, line: startLine, column: 1 },
        hint: 'write each item as a separate YAML document',
      },
    );
  }
}

export const hasCommonMetadata = ({ labels = {}, annotations = {} }: CommonMetadata): boolean =>
  Object.keys(labels).length + Object.keys(annotations).length > 0;
