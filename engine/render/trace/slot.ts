// SPDX-License-Identifier: Apache-2.0
// Finds the place at which a fix sets a field of an object that Kustomize has built: in its resource file, in a patch, or in `images`.
import { basename, resolve } from 'node:path';
import {
  type Document,
  fieldOf,
  type JsonValue,
  parsePointerOrNone,
  type Slot,
  type Source,
  textField,
} from '../../manifest/index.ts';
import { imageName, type Kustomization, operationsOf, type Patch, type ReadFile } from './patches.ts';
import { childOf, follow, isBranch, stepsIn, type TraceStep } from './steps.ts';

/** A built object (`document`), with all that it was made of. `original` is its form in the resource file (`source`). */
export interface BuiltObject {
  readonly document: Document;
  readonly original: Document;
  readonly source: Source;
  /** Both lists begin with the one that overrides the others. */
  readonly kustomizations: readonly Kustomization[];
  readonly patches: readonly Patch[];
}

/** A resource or patch that has the first `depth` steps of a field. `slot` is the place of the last of these. */
interface Writer {
  readonly slot: Slot;
  readonly depth: number;
}

/** A value is changed where it is last set. A missing one is added where its nearest parent is written, best in the resource file. */
export function slotOf(pointer: string, built: BuiltObject): Slot | undefined {
  const { document, original, source, patches } = built;
  const keys = parsePointerOrNone(pointer);
  const steps = stepsIn(document.value, keys);
  const own = { file: source.name, line: original.line, keys: parsePointerOrNone(original.pointer) };
  const resource = writerIn(own, original.value, steps, 0);
  const patched = patches.flatMap((patch) => writersIn(patch, steps));
  const value = keys.reduce<JsonValue | undefined>(childOf, document.value);
  const isSet = value !== undefined && !isBranch(value);
  const [best] = (isSet ? [...patched, resource] : [resource, ...patched]).toSorted(
    (a, b) => b.depth - a.depth,
  );
  // An item that neither has came from elsewhere, such as a replacement.
  if (best === undefined || steps.slice(best.depth).some(({ key }) => /^\d+$/.test(key))) return undefined;
  const image = isSet && keys.at(-1) === 'image' ? imageEntry(String(value), built) : undefined;
  return image ?? { ...best.slot, keys: [...best.slot.keys, ...keys.slice(best.depth)] };
}

/** @param skipped how many of the steps lead to `value` */
function writerIn(slot: Slot, value: JsonValue, steps: readonly TraceStep[], skipped: number): Writer {
  const path = follow(value, steps.slice(skipped)).at(-1)?.path ?? [];
  return { slot: { ...slot, keys: [...slot.keys, ...path] }, depth: skipped + path.length };
}

function writersIn(patch: Patch, steps: readonly TraceStep[]): readonly Writer[] {
  const operations = operationsOf(patch);
  if (operations === undefined) return [writerIn(patch.slot, patch.value, steps, 0)];
  return operations.toReversed().flatMap(({ path, value, index }) => {
    const isAbove = path.every((key, at) => {
      const step = steps[at];
      return key === '-'
        ? step?.name !== undefined && step.name === textField(value, 'name')
        : key === step?.key;
    });
    const slot = { ...patch.slot, keys: [...patch.slot.keys, String(index), 'value'] };
    return isAbove && value !== undefined ? [writerIn(slot, value, steps, path.length)] : [];
  });
}

/** The entry of `images` that gives an image its tag. It would remove a digest from the resource file. */
function imageEntry(image: string, { kustomizations }: BuiltObject): Slot | undefined {
  for (const { fields } of kustomizations) {
    const items = fields.at('images').value;
    const index = (Array.isArray(items) ? items : []).findLastIndex(
      (item: JsonValue) =>
        textField(item, 'newTag') !== undefined &&
        (textField(item, 'newName') ?? textField(item, 'name')) === imageName(image),
    );
    if (index >= 0) return fields.at('images').at(String(index)).slot();
  }
  return undefined;
}

/** The place of a field inside a generated ConfigMap: the file that the generator has copied there. */
export function generatedSlot(
  pointer: string,
  { id }: Document,
  { fields, folder }: Kustomization,
  read: ReadFile,
): Slot | undefined {
  const [top, key, ...keys] = parsePointerOrNone(pointer);
  const listOf = (value: JsonValue | undefined): readonly JsonValue[] => (Array.isArray(value) ? value : []);
  const path = listOf(fields.at('configMapGenerator').value)
    .filter((one) => id?.name.includes(textField(one, 'name') ?? '\n'))
    .toSorted((a, b) => String(fieldOf(b, 'name')).length - String(fieldOf(a, 'name')).length)
    .flatMap((one) => listOf(fieldOf(one, 'files')).map((entry) => String(entry).split('=')))
    .find(([name = '', file]) => (file === undefined ? basename(name) : name) === key)
    ?.at(-1);
  const file = top === 'data' && path !== undefined ? read(resolve(folder, path)) : undefined;
  return file && { file: file.name, line: 1, keys };
}
