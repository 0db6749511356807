// SPDX-License-Identifier: Apache-2.0
// Holds one kustomization of a build, and writes it again with other entries: copies instead of URLs, and without those that fail.
import type { Location } from '../../error.ts';
import { isObject, type JsonValue } from '../../manifest/index.ts';
import type { SpecNode } from '../gitops/spec.ts';
import type { Mount } from './sandbox.ts';

export interface KustomizationFile {
  /** The paths of the file and its folder in the sandbox. */
  readonly path: string;
  readonly folder: string;
  readonly mount: Mount;
  readonly fields: SpecNode;
  readonly entries: Entry[];
}

/** One item of a list in a kustomization, or a whole field that is not a list. */
export interface Entry {
  readonly of: KustomizationFile;
  /** The name of the field as it is written. */
  readonly key: string;
  /** The name in lower case, since Kustomize ignores the case. */
  readonly field: string;
  readonly node: SpecNode;
  /** The value that Kustomize gets. */
  value: JsonValue;
  /** Set for a HelmChartInflationGenerator under `generators`. `node` is then its configuration. */
  readonly isGenerator?: true;
  /** Set for a chart: the component with its objects, which Kustomize gets instead. */
  component?: string;
}

/** The field of a map, whatever its case. */
export function fieldIn(node: SpecNode, name: string): SpecNode {
  const keys = isObject(node.value) ? Object.keys(node.value) : [];
  return node.at(keys.findLast((key) => key.toLowerCase() === name.toLowerCase()) ?? name);
}

/** The place of an entry in the user's files. For a remote kustomization, it is the entry that leads there. */
export const placeOf = ({ of, node }: Pick<Entry, 'of' | 'node'>): Location =>
  of.mount.foreign?.at ?? node.location();

export function entriesOf(of: KustomizationFile): readonly Entry[] {
  return of.fields.keys().flatMap((key) => {
    const whole = of.fields.at(key);
    const nodes = Array.isArray(whole.value) ? whole.list() : [whole];
    return nodes.map((node) => ({ of, key, field: key.toLowerCase(), node, value: node.value ?? null }));
  });
}

/** The text that Kustomize gets, without the `dropped` entries; undefined if the original serves. */
export function rewrite(
  { fields, entries }: KustomizationFile,
  dropped: ReadonlySet<Entry>,
): Uint8Array | undefined {
  const isSame = (one: Entry): boolean =>
    !dropped.has(one) && one.component === undefined && one.value === (one.node.value ?? null);
  if (entries.every(isSame)) return undefined;
  const left = entries.filter((one) => !dropped.has(one));
  const components = left.flatMap(({ component }) => component ?? []);
  const byKey = Map.groupBy(
    left.filter(({ component }) => component === undefined),
    ({ key }) => key,
  );
  const written = [...byKey].flatMap(([key, items]) => {
    const values = items.map(({ value }) => value);
    if (key.toLowerCase() !== 'components' || !Array.isArray(fields.at(key).value))
      return [[key, Array.isArray(fields.at(key).value) ? values : values[0]] as const];
    components.push(...values.filter((value) => typeof value === 'string'));
    return [];
  });
  // Kustomize refuses a kustomization without any field, which `metadata` prevents.
  const all = {
    metadata: { name: 'rewritten' },
    ...Object.fromEntries(written),
    ...(components.length > 0 && { components }),
  };
  return Buffer.from(JSON.stringify(all));
}
