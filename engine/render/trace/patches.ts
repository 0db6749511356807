// SPDX-License-Identifier: Apache-2.0
// Reads the patches of a kustomization with their lines, so that a finding in a built object can be traced to the patch that set the value.

import { resolve } from 'node:path';
import { parsePointer, pointerOf } from '../../../base/json/pointer.ts';
import type { DecidingLocation } from '../../error.ts';
import {
  fieldOf,
  isObject,
  type JsonValue,
  locate,
  parsePointerOrNone,
  type Slot,
  type Source,
  textField,
  tryReadDocuments,
} from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import type { SpecNode } from '../gitops/spec.ts';
import { plainLocation } from './values.ts';

/** A kustomization, or the part of a GitOps source that has the same fields. */
export interface Kustomization {
  readonly fields: SpecNode;
  /** The folder that its paths are relative to. */
  readonly folder: string;
}

/** One document of a patch: a part of an object, or a list of JSON patch operations. */
export interface Patch {
  readonly value: JsonValue;
  /** The kind and name that the patch is for, as far as they are given. */
  readonly target: { readonly kind?: string; readonly name?: string };
  readonly locate: (path: readonly string[]) => DecidingLocation;
  readonly slot: Slot;
}

/** Reads a file by its absolute path. */
export type ReadFile = (path: string) => Source | undefined;

export const locateInKustomization = ({ fields }: Kustomization, path: readonly string[]): DecidingLocation =>
  plainLocation(fields.locationBelow(path));

/** The patches of a kustomization, in their order: those of files, and those in its own text. */
export function patchesIn(one: Kustomization, read: ReadFile, yaml: YamlReader): readonly Patch[] {
  return ['patchesStrategicMerge', 'patchesJson6902', 'patches'].flatMap((field) => {
    const items = one.fields.at(field).value;
    if (!Array.isArray(items)) return [];
    return items.flatMap((item: JsonValue, index) => {
      const at = [field, String(index)];
      if (typeof item === 'string') return readPatch(item, at, {}, { one, read, yaml });
      const target = targetOf(fieldOf(item, 'target'));
      const [path, patch] = [textField(item, 'path'), textField(item, 'patch')];
      if (path !== undefined) return readPatch(path, [...at, 'path'], target, { one, read, yaml });
      return patch === undefined ? [] : readPatch(patch, [...at, 'patch'], target, { one, read, yaml });
    });
  });
}

function targetOf(target: JsonValue | undefined): Patch['target'] {
  const [kind, name] = [textField(target, 'kind'), textField(target, 'name')];
  return { ...(kind === undefined ? {} : { kind }), ...(name === undefined ? {} : { name }) };
}

interface PatchContext {
  readonly one: Kustomization;
  readonly read: ReadFile;
  readonly yaml: YamlReader;
}

/**
 * Reads a patch. `text` is the path of its file or the patch itself, and `at` the keys that lead to it in the kustomization (`one`). Where
 * `target` has no kind or name, those of the patch's own object count.
 */
function readPatch(
  text: string,
  at: readonly string[],
  target: Patch['target'],
  { one, read, yaml }: PatchContext,
): readonly Patch[] {
  const file = text.includes('\n') ? undefined : read(resolve(one.folder, text));
  const source = file ?? { name: one.folder, bytes: Buffer.from(text) };
  const own = at.reduce((fields, key) => fields.at(key), one.fields);
  return (tryReadDocuments(source, yaml) ?? []).map((document) => ({
    value: document.value,
    target: { ...(document.id && { kind: document.id.kind, name: document.id.name }), ...target },
    slot: file
      ? { file: file.name, line: document.line, keys: parsePointerOrNone(document.pointer) }
      : own.slot(),
    locate: (path) => {
      const place = locate(source, document, pointerOf(path));
      return plainLocation(file === undefined ? own.locationInText(place) : place);
    },
  }));
}

/** A change of a JSON patch. */
export interface Operation {
  readonly path: readonly string[];
  readonly value: JsonValue | undefined;
  readonly index: number;
}

/** The operations of a JSON patch; undefined for a patch that is a part of an object. */
export const operationsOf = ({ value }: Patch): readonly Operation[] | undefined =>
  Array.isArray(value)
    ? value.filter(isObject).map((operation, index) => ({
        path: parsePointer(textField(operation, 'path') ?? ''),
        value: fieldOf(operation, 'value'),
        index,
      }))
    : undefined;

/** An image without its tag and digest, as the entries of `images` name it. */
export const imageName = (image: string): string => image.replace(/@.*$/, '').replace(/:[^/:]*$/, '');
