// SPDX-License-Identifier: Apache-2.0
// Finds out which files and folders a kustomization uses, so that a base is not evaluated once more by itself.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../engine/index.ts';
import { fieldOf, isObject, type JsonValue, readDocuments, textField } from '../../engine/manifest/index.ts';
import { SpecNode } from '../../engine/render/gitops/spec.ts';
import { chartFoldersIn } from '../../engine/render/kustomize/chart_entries.ts';
import { KUSTOMIZATIONS } from '../../engine/render/recognise.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { readSource } from '../files/read.ts';

/** The files and folders that one kustomization refers to. */
export interface Kustomization {
  /** A component changes the objects of others and has no meaning by itself. */
  readonly isComponent: boolean;
  /** The files and folders whose objects it applies, as paths like that of its own folder. */
  readonly resources: readonly string[];
  /** Other files that it reads: patches, values and contents. They hold no objects of their own. */
  readonly parts: readonly string[];
  /** The folders of the charts that it renders. */
  readonly charts: readonly string[];
}

const OF_RESOURCES = ['resources', 'bases', 'components', 'crds'] as const;
/** Other fields that name files. Text in the remaining fields, such as labels, is never a path. */
const OF_PARTS = [
  ...['patches', 'patchesStrategicMerge', 'patchesJson6902', 'replacements', 'configurations', 'openapi'],
  ...['configMapGenerator', 'secretGenerator', 'generators', 'transformers', 'validators'],
  ...['helmCharts', 'helmChartInflationGenerator'],
] as const;

/** Reads the kustomization of a folder. An unreadable one refers to nothing here; rendering it reports the error. */
export function readKustomization(folder: string, reader: YamlReader): Kustomization {
  const file = KUSTOMIZATIONS.map((name) => join(folder, name)).find((path) => existsSync(path));
  const fields = file === undefined ? undefined : unlessInvalid(() => fieldsOf(file, reader));
  const value = fields?.value ?? null;
  const pathsOf = (keys: readonly string[]): readonly string[] => {
    const texts = keys.flatMap((key) => [...textsIn(fieldOf(value, key) ?? null)]);
    const paths = texts.flatMap(pathsIn).map((name) => join(folder, name.replace(/\/+$/, '')));
    return [...new Set(paths)].filter((path) => existsSync(path));
  };
  return {
    isComponent: textField(value, 'kind') === 'Component',
    resources: pathsOf(OF_RESOURCES),
    parts: pathsOf(OF_PARTS),
    charts: (unlessInvalid(() => fields && chartFoldersIn(fields)) ?? []).map((path) => join(folder, path)),
  };
}

function fieldsOf(file: string, reader: YamlReader): SpecNode | undefined {
  const source = readSource(file);
  const [document] = readDocuments([source], reader);
  return document && new SpecNode(document, source, document.value, '');
}

function unlessInvalid<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof EngineError && /^(?:INPUT|RENDER)_/.test(error.code)) return undefined;
    throw error;
  }
}

function* textsIn(value: JsonValue): Generator<string> {
  if (typeof value === 'string') yield value;
  else if (Array.isArray(value)) for (const item of value) yield* textsIn(item);
  else if (isObject(value)) for (const item of Object.values(value)) yield* textsIn(item);
}

const PATH_MAX = 1024;

/** A whole text may be a path, and so may the part behind the key of a generator (`key=file`). */
function pathsIn(text: string): readonly string[] {
  if (text === '' || text.includes('\n') || text.length > PATH_MAX || text.startsWith('/')) return [];
  const equals = text.indexOf('=');
  return equals < 0 ? [text] : [text, text.slice(equals + 1)];
}
