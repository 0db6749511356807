// SPDX-License-Identifier: Apache-2.0
// Says how to build a release whose `chart` is a folder with a kustomization or with plain manifests.
import { join } from 'node:path';
import { fieldOf, isObject, type JsonValue, textField } from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { openRootedReader } from '../folder.ts';
import type { KustomizeEdit, ValueStep } from '../program.ts';
import { KUSTOMIZATIONS } from '../recognise.ts';
import type { ChartPlace } from './address.ts';
import { documentsOf } from './values.ts';

interface FolderRelease {
  readonly namespace: string | undefined;
  readonly steps: readonly ValueStep[];
  readonly patches: readonly object[];
}

/** A kustomization takes a few settings from the values, and moves all objects to the namespace of the release. */
export function folderEdit(
  folder: ChartPlace,
  { namespace, steps, patches }: FolderRelease,
  yaml: YamlReader,
): KustomizeEdit {
  const reader = openRootedReader(folder.root);
  if (!KUSTOMIZATIONS.some((name) => reader.kindOf(join(folder.path, name)) === 'file')) {
    const objects = reader
      .folder(folder.path)
      .filter(({ path }) => /\.ya?ml$/.test(path))
      .flatMap(
        ({ path, bytes }) =>
          documentsOf({ name: path, text: Buffer.from(bytes).toString('utf8') }, yaml) ?? [],
      );
    return {
      generate: true,
      patches: [...objects.flatMap((one) => namespacePatch(one, namespace)), ...patches],
    };
  }
  const values = steps.flatMap((step) => (step.kind === 'yaml' ? (documentsOf(step, yaml) ?? []) : []));
  const last = (key: string): JsonValue | undefined =>
    values.map((one) => fieldOf(one, key)).findLast((one) => one !== undefined);
  const images = last('images');
  const names = Object.entries({
    namespace: last('namespace') ?? namespace,
    namePrefix: last('namePrefix'),
    nameSuffix: last('nameSuffix'),
  });
  return {
    ...Object.fromEntries(names.filter(([, value]) => typeof value === 'string')),
    ...(Array.isArray(images) ? { images: images.filter(isObject) } : {}),
    patches,
  };
}

/** A plain manifest keeps its own namespace. For Kustomize, an object without one is in `default`. */
function namespacePatch(object: JsonValue, namespace: string | undefined): readonly object[] {
  const metadata = fieldOf(object, 'metadata');
  const name = textField(metadata, 'name');
  if (namespace === undefined || name === undefined || textField(metadata, 'namespace')) return [];
  const target = {
    kind: textField(object, 'kind'),
    name: name.replaceAll(/[^\w-]/g, '\\$&'),
    namespace: 'default',
  };
  return [{ target, patch: JSON.stringify([{ op: 'add', path: '/metadata/namespace', value: namespace }]) }];
}
