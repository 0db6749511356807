// SPDX-License-Identifier: Apache-2.0
// Translates an operation on a rendered object into one on the file that the field comes from: a resource, a patch, or a chart's values.
import { parseJsonBytes } from '../../base/json/parse.ts';
import { listIndexOf, parsePointer, pointerOf } from '../../base/json/pointer.ts';
import { fieldOf, isObject, type JsonValue, type Slot, type Source } from '../manifest/document.ts';
import { pointerAt } from '../manifest/locate.ts';
import { YamlError, type YamlReader, type YamlSection } from '../toolchain/yaml.ts';
import type { FixProposal } from './combine.ts';
import type { FixOperation } from './operation.ts';
import { FixRefusal } from './refusal.ts';
import { valueAt } from './values.ts';

/** One operation of a rule's fix, with the rendered object that it is for, and the place of its field. */
export interface PlacedOperation {
  readonly rule: string;
  readonly operation: FixOperation;
  readonly object: JsonValue;
  readonly slot: Slot;
}

/** The proposal for the file of the slot, or the reason why there is none. */
export function proposalAt(file: Source, placed: PlacedOperation, reader: YamlReader): FixProposal | string {
  try {
    return proposalOf(file, placed, reader);
  } catch (error) {
    if (error instanceof YamlError)
      return `${JSON.stringify(file.name)} is not plain YAML: change it by hand`;
    if (error instanceof FixRefusal) return error.message;
    throw error;
  }
}

function proposalOf(file: Source, placed: PlacedOperation, reader: YamlReader): FixProposal {
  const { rule, slot } = placed;
  const sections = reader.read(file.bytes, file.name);
  const index = Math.max(
    0,
    sections.findLastIndex(({ startLine }) => startLine <= slot.line),
  );
  const value = jsonOf(sections[index]);
  if (fieldOf(value, 'sops') !== undefined)
    throw new FixRefusal(`${JSON.stringify(file.name)} is encrypted: change it with sops`);
  const keys = [...keysTo(slot, file, sections[index]), ...slot.keys];
  const end = keys.findIndex((_key, at) => typeof valueAt(value, keys.slice(0, at)) === 'string');
  if (end < 0) return { rule, index, pointer: '', fix: operationsAt(keys, value, placed) };
  const [inner] = reader.read(Buffer.from(String(valueAt(value, keys.slice(0, end)))));
  if (typeof jsonOf(inner) !== 'object')
    throw new FixRefusal(
      `${pointerOf(keys.slice(0, end))} of ${JSON.stringify(file.name)} is a text: change it by hand`,
    );
  const fix = operationsAt(keys.slice(end), jsonOf(inner), placed);
  return { rule, index, pointer: '', inText: pointerOf(keys.slice(0, end)), fix };
}

const jsonOf = (section: YamlSection | undefined): JsonValue => (section ? parseJsonBytes(section.json) : {});

const keysTo = ({ line, column }: Slot, file: Source, section: YamlSection | undefined): readonly string[] =>
  column === undefined || section === undefined
    ? []
    : parsePointer(pointerAt(file, { range: [section.start, section.end] }, { line, column }).pointer);

/** The operations that do at `keys` of a document (`value`) what the fix does to the rendered object. */
function operationsAt(
  keys: readonly string[],
  value: JsonValue,
  placed: PlacedOperation,
): readonly FixOperation[] {
  const { operation, object } = placed;
  const path = pointerOf(keys);
  const item = keys.slice(0, -1).indexOf('-');
  if (item >= 0) {
    // All fixes share one new item of the list.
    const list = valueAt(value, keys.slice(0, item));
    const inside = keys.with(item, String(Array.isArray(list) ? list.length : 0));
    const added = { op: 'add', path: pointerOf(keys.slice(0, item + 1)), value: {} } as const;
    return [added, ...settingAt(inside, undefined, placed)];
  }
  if (operation.op === 'remove') return [{ op: 'remove', path }];
  const isMissing = (at: number): boolean => !Array.isArray(valueAt(value, keys.slice(0, at)));
  if (keys.some((key, at) => listIndexOf(key) !== undefined && isMissing(at)))
    throw new FixRefusal("its list comes from the chart's defaults: copy the list to your values first");
  const defaults = valueAt(object, parsePointer(operation.path).slice(0, -1));
  // Helm does not merge lists, so the user's new list must repeat the chart's default items.
  if (operation.op === 'add' && keys.at(-1) === '-' && isMissing(-1) && Array.isArray(defaults))
    return [{ op: 'add', path: pointerOf(keys.slice(0, -1)), value: [...defaults, operation.value] }];
  return settingAt(keys, valueAt(value, keys), placed);
}

/** @param written the value that the file has at `keys` */
function settingAt(
  keys: readonly string[],
  written: JsonValue | undefined,
  { operation, object }: PlacedOperation,
): readonly FixOperation[] {
  if (operation.op !== 'add' && operation.op !== 'replace')
    throw new FixRefusal(
      `the operation "${operation.op}" works only in plain manifests: make the change by hand`,
    );
  const path = pointerOf(keys);
  const { value } = operation;
  const before = valueAt(object, parsePointer(operation.path));
  const isPin =
    typeof before === 'string' && typeof value === 'string' && value.startsWith(`${before}@sha256:`);
  if (!isPin) return [{ op: written === undefined ? 'add' : operation.op, path, value }];
  // Charts and Kustomize compose an image of its parts.
  const digest = value.slice(before.length + 1);
  const tag = `${/:([^/:]+)$/.exec(before)?.[1] ?? 'latest'}@${digest}`;
  if (keys.at(-1) === 'tag') return [{ op: 'add', path, value: tag }];
  if (typeof written === 'string') return [{ op: 'replace', path, value: `${written}@${digest}` }];
  const hasDigest = isObject(written) && ('digest' in written || 'newTag' in written);
  return [{ op: 'add', path: `${path}/${hasDigest ? 'digest' : 'tag'}`, value: hasDigest ? digest : tag }];
}
