// SPDX-License-Identifier: Apache-2.0
// Traces a finding in a built Kustomize folder back to the line that a person must edit: in the resource file, and in the patch or setting
// that changed the value.

import { dirname, join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { pointerOf } from '../../../base/json/pointer.ts';
import type { DecidingLocation, Location } from '../../error.ts';
import {
  type Document,
  isObject,
  type JsonValue,
  locate,
  parsePointerOrNone,
  type Trace,
  textField,
  tryReadDocuments,
} from '../../manifest/index.ts';
import type { YamlReader } from '../../toolchain/yaml.ts';
import { SpecNode } from '../gitops/spec.ts';
import type { RenderFile } from '../program.ts';
import { KUSTOMIZATIONS } from '../recognise.ts';
import { realPath } from '../root.ts';
import {
  imageName,
  type Kustomization,
  locateInKustomization,
  type Operation,
  operationsOf,
  type Patch,
  patchesIn,
  type ReadFile,
} from './patches.ts';
import { generatedSlot, slotOf } from './slot.ts';
import { childOf, follow, isBranch, stepsIn, type TraceStep } from './steps.ts';

/** A Kustomize folder whose objects can be traced. */
export interface TracedFolder {
  /** The path as the user wrote it. */
  readonly path: string;
  /** The files that the folder refers to, by their absolute paths. Those of the folder itself come first. */
  readonly files: ReadonlyMap<string, RenderFile>;
  /** The GitOps source that changes the folder. */
  readonly changedBy?: Kustomization;
  readonly yaml: YamlReader;
}

/**
 * Returns the function that adds two things to a finding's location: the line in the resource file (`sourceLine`), and the patch or setting
 * that changed the value (`decidedBy`). `location.source` names the file that the object came from. If that file is a kustomization, one of
 * its generators made the object. A location that cannot be traced stays as it is.
 */
export function traceFolder({ path: folder, files, changedBy, yaml }: TracedFolder): Trace {
  const real = realPath(folder);
  const read: ReadFile = (path) => {
    const part = files.get(path);
    return part && { name: join(folder, relative(real, path)), bytes: part.bytes };
  };
  let known: readonly Kustomization[] | undefined;
  return async ({ document, pointer, location, wanted: field }) => {
    const path = realPath(location.source ?? '');
    const source = read(path);
    if (source === undefined) return location;
    known ??= [...(changedBy === undefined ? [] : [changedBy]), ...kustomizationsIn(files, read, yaml)];
    const maker = known.find((one) => one.fields.location().file === source.name);
    if (maker !== undefined) {
      const slot = field === undefined ? undefined : generatedSlot(field, document, maker, read);
      return { ...generated(location, document, maker), ...(slot && { slot }) };
    }
    const original = originalOf(document, tryReadDocuments(source, yaml) ?? []);
    if (original === undefined) return location;
    const steps = stepsIn(document.value, parsePointerOrNone(pointer));
    const wanted = {
      document,
      original,
      steps,
      value: steps.reduce<JsonValue | undefined>((value, { key }) => childOf(value, key), document.value),
    };
    // `follow` returns the root and each value on the path that exists, and matches list items by name.
    const found = follow(original.value, steps);
    const { line, column } = locate(source, original, pointerOf(found.at(-1)?.path ?? []));
    const decidedBy = isUnchanged(wanted) ? undefined : changeOf(wanted, known, { read, yaml });
    const patches = (): readonly Patch[] =>
      (known ?? [])
        .flatMap((one) => patchesIn(one, read, yaml).toReversed())
        .filter((one) => isFor(one, document));
    const slot =
      field === undefined
        ? undefined
        : slotOf(field, { document, original, source, kustomizations: known, patches: patches() });
    return {
      ...location,
      ...(slot && { slot }),
      sourceLine: line,
      sourceColumn: column,
      ...(decidedBy === undefined ? {} : { decidedBy }),
    };
  };
}

/** The value that is traced. `document` is the built object, `original` its form in the resource file, and `steps` the path to `value`. */
interface BuiltValue {
  readonly document: Document;
  readonly original: Document;
  readonly steps: readonly TraceStep[];
  readonly value: JsonValue | undefined;
}

const kustomizationsIn = (
  files: TracedFolder['files'],
  read: ReadFile,
  yaml: YamlReader,
): readonly Kustomization[] =>
  [...files.keys()]
    .filter((path) => KUSTOMIZATIONS.some((name) => path.endsWith(`/${name}`)))
    .flatMap((path) => {
      const source = read(path);
      const [document] = source === undefined ? [] : (tryReadDocuments(source, yaml) ?? []);
      return source === undefined || document === undefined
        ? []
        : [{ fields: new SpecNode(document, source, document.value, ''), folder: dirname(path) }];
    });

/** The object in a resource file that a built object was made of. Kustomize may have added a prefix, a suffix or a hash to its name. */
function originalOf({ id }: Document, documents: readonly Document[]): Document | undefined {
  const named = documents.filter(
    (one) =>
      one.id?.kind === id?.kind &&
      one.id?.apiVersion === id?.apiVersion &&
      id?.name.includes(one.id?.name ?? ''),
  );
  const lengthOf = (one: Document): number => one.id?.name.length ?? 0;
  return named.toSorted((a, b) => lengthOf(b) - lengthOf(a))[0];
}

/** The place of the generator that made a ConfigMap or Secret. */
function generated(location: Location, { id }: Document, maker: Kustomization): Location {
  const field = id?.kind === 'Secret' ? 'secretGenerator' : 'configMapGenerator';
  const items = maker.fields.at(field).value;
  const index = Array.isArray(items)
    ? items.findIndex((item: JsonValue) => id?.name.includes(textField(item, 'name') ?? '\n'))
    : -1;
  if (index < 0) return location;
  const { line, column } = locateInKustomization(maker, [field, String(index)]);
  return { ...location, sourceLine: line, sourceColumn: column };
}

/** Whether no patch is blamed for a value: the resource file has the same one, or the value is a large part, such as a whole container. */
function isUnchanged({ original, steps, value }: BuiltValue): boolean {
  const found = follow(original.value, steps);
  if (found.length <= steps.length) return false;
  const isItem = /^\d+$/.test(steps.at(-1)?.key ?? '0');
  return (isItem && isBranch(value)) || holdsObjects(value) || isDeepStrictEqual(found.at(-1)?.value, value);
}

/** Whether a value contains a list of objects, as the containers of a pod. */
const holdsObjects = (value: JsonValue | undefined): boolean =>
  Array.isArray(value) ? value.some(isBranch) : isObject(value) && Object.values(value).some(holdsObjects);

/** The change that gave a value. The outermost kustomization and the last patch come first, since they override the others. */
function changeOf(
  wanted: BuiltValue,
  kustomizations: readonly Kustomization[],
  { read, yaml }: { readonly read: ReadFile; readonly yaml: YamlReader },
): DecidingLocation | undefined {
  for (const one of kustomizations) {
    const place = settingIn(one, wanted) ?? lastPatch(patchesIn(one, read, yaml), wanted);
    if (place !== undefined) return place;
  }
  return undefined;
}

/** The entry of `images`, `replicas` or `namespace` that sets a value. */
function settingIn(one: Kustomization, { original, steps }: BuiltValue): DecidingLocation | undefined {
  const keys = steps.map(({ key }) => key);
  const path = keys.join('/');
  if (path === 'metadata/namespace' && one.fields.at('namespace').isPresent)
    return locateInKustomization(one, ['namespace']);
  const before = follow(original.value, steps).at(-1)?.value;
  if (keys.at(-1) === 'image') return entryOf(one, 'images', imageName(String(before)));
  return path === 'spec/replicas' ? entryOf(one, 'replicas', original.id?.name) : undefined;
}

/** The place of the entry with a name. Argo CD writes images as text: `web:1.2` or `web=registry.example/web:1.2`. */
function entryOf(one: Kustomization, field: string, name: string | undefined): DecidingLocation | undefined {
  const items = one.fields.at(field).value;
  if (!Array.isArray(items)) return undefined;
  const index = items.findLastIndex((item: JsonValue) =>
    typeof item === 'string'
      ? imageName(item.split('=')[0] ?? '') === name
      : textField(item, 'name') === name,
  );
  return index < 0 ? undefined : locateInKustomization(one, [field, String(index)]);
}

function lastPatch(patches: readonly Patch[], wanted: BuiltValue): DecidingLocation | undefined {
  for (const patch of patches.toReversed()) {
    const path = isFor(patch, wanted.document) ? touched(patch, wanted) : undefined;
    if (path !== undefined) return patch.locate(path);
  }
  return undefined;
}

const isFor = ({ target }: Patch, { id }: Document): boolean =>
  (target.kind ?? id?.kind) === id?.kind && matches(target.name, id?.name ?? '');

/** Whether a patch targets a name, which may have got a prefix or suffix. A regular expression always fits; the value is compared too. */
const matches = (pattern: string | undefined, name: string): boolean =>
  pattern === undefined || name.includes(pattern) || /[*+?|()[\]\\^$]/.test(pattern);

/**
 * The path inside a patch at which it sets the value or a part of it; undefined if the patch does not. A strategic merge patch is followed
 * like the object itself. In a JSON patch (`operations`), the last operation that gives the value counts.
 */
function touched(patch: Patch, { original, steps, value }: BuiltValue): readonly string[] | undefined {
  const operations = operationsOf(patch);
  if (operations === undefined) {
    const found = follow(patch.value, steps);
    const last = found.at(-1);
    const isHere = found.length > steps.length && (isBranch(value) || isDeepStrictEqual(last?.value, value));
    return isHere ? last?.path : undefined;
  }
  // The patch may have been applied before other patches moved the items of a list.
  const keys = steps.map(({ key }) => key);
  const before = follow(original.value, steps).at(-1)?.path ?? [];
  const paths = [keys, [...before, ...keys.slice(before.length)]];
  const operation = operations.findLast((one) => paths.some((path) => gives(one, path, value)));
  return operation && [String(operation.index), operation.value === undefined ? 'path' : 'value'];
}

/** Whether an operation gives the value at a path, or a part of it. */
const gives = (
  { path, value: given }: Operation,
  wanted: readonly string[],
  value: JsonValue | undefined,
): boolean =>
  path.length > wanted.length
    ? isBelow(path, wanted) && isDeepStrictEqual(path.slice(wanted.length).reduce(childOf, value), given)
    : isBelow(wanted, path) && isDeepStrictEqual(wanted.slice(path.length).reduce(childOf, given), value);

/** Whether a path begins with the steps of another one. In a JSON patch, `-` is the end of a list. */
const isBelow = (path: readonly string[], start: readonly string[]): boolean =>
  start.every((step, at) => step === path[at] || step === '-');
