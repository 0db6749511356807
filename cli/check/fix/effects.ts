// SPDX-License-Identifier: Apache-2.0
// For `check --fix`: compares a check before and after the fixes. A field of an object may change only as a fix of that same object asks.
import { isDeepStrictEqual } from 'node:util';
import { parseJsonBytes } from '../../../base/json/parse.ts';
import { parsePointer, pointerOf } from '../../../base/json/pointer.ts';
import { valueAt, withFixes } from '../../../engine/fix/index.ts';
import { type Document, type Finding, objectId } from '../../../engine/index.ts';
import { fieldOf, isObject, type JsonValue, textField } from '../../../engine/manifest/index.ts';
import { digestForm, isSecret } from '../../../engine/record/secret.ts';
import { isGitOpsSource } from '../../../engine/render/recognise.ts';
import { UNSTABLE } from '../../../engine/render/stable.ts';
import type { EvaluatedCheck } from '../evaluate.ts';

/** An object in one file or rendering, with its findings. */
interface CheckedObject {
  readonly file: string;
  readonly name: string;
  readonly value: JsonValue;
  readonly findings: readonly Finding[];
  /** Set if the object changes with every fix in its values, or is not deployed. Only what it renders is compared. */
  readonly isIgnored: boolean;
}

/** The objects that a check evaluated. `gaps` has one message for each error and each part that was not checked. */
export interface CheckState {
  readonly objects: ReadonlyMap<string, CheckedObject>;
  readonly gaps: readonly string[];
}

/** The position of a document in its file may change with a fix, so its name counts. */
const keyOf = (file: string, id: Document['id']): string =>
  `${file}\n${id === undefined ? '' : objectId(id)}`;

/** @returns also the key of each object, which may be a copy (`repeats`) of the one that was evaluated */
export function stateOf({ documents, sources, evaluation: { decision } }: EvaluatedCheck): CheckState & {
  readonly keys: ReadonlyMap<Document, string>;
} {
  const open = decision.findings.filter(({ result }) => result !== 'skip');
  const findings = Map.groupBy(open, ({ location, object }) => keyOf(location?.file ?? '', object));
  const spare = new Set(sources.flatMap(({ name, isSpare }) => (isSpare ? [name] : [])));
  const holders = new Set(documents.flatMap(holdersOfValues));
  const [objects, keys] = [new Map<string, CheckedObject>(), new Map<Document, string>()];
  for (const document of documents) {
    const { id, repeats = [] } = document;
    if (id === undefined) continue;
    // A finding about a random field comes from rendering, when the object may not have its namespace yet.
    const { namespace: _later, ...bare } = id;
    const own = [document, ...repeats].flatMap(({ file }) => [
      ...new Set([
        ...(findings.get(keyOf(file, id)) ?? []),
        ...(findings.get(keyOf(file, bare)) ?? []).filter(({ rule }) => rule === UNSTABLE),
      ]),
    ]);
    const hasValues = isGitOpsSource(document) || holders.has(`${id.kind} ${id.name}`);
    for (const written of [document, ...repeats]) {
      const { file } = written;
      let key = keyOf(file, id);
      while (objects.has(key)) key += '\n';
      const name = `${id.kind} ${JSON.stringify(id.name)} in ${file}`;
      objects.set(key, {
        file,
        name,
        // A chart may make other values for a Secret in each rendering.
        value: isSecret(document.value) ? parseJsonBytes(digestForm(document)) : document.value,
        findings: own,
        isIgnored: hasValues || spare.has(file),
      });
      keys.set(written, key);
    }
  }
  const errors = open.filter(({ result }) => result === 'error').map(({ message }) => message);
  return {
    objects,
    keys,
    gaps: [...errors, ...(decision.parts?.unchecked ?? []).map(({ part, reason }) => `${part}: ${reason}`)],
  };
}

/** The ConfigMaps and Secrets from which a HelmRelease takes values. */
function holdersOfValues({ id, value }: Document): readonly string[] {
  const references = id?.kind === 'HelmRelease' ? valueAt(value, ['spec', 'valuesFrom']) : undefined;
  return Array.isArray(references)
    ? references.map((one) => `${textField(one, 'kind')} ${textField(one, 'name')}`)
    : [];
}

/** An effect that no fix has asked for. `file` is the file or rendering that shows it, and `field` the last key of a changed field. */
export interface SideEffect {
  readonly reason: string;
  readonly file?: string;
  readonly field?: string;
}

/** @param others further checks, whose rules may ask for more changes of the same object */
export function sideEffectsOf(
  before: CheckState,
  after: CheckState,
  others: readonly CheckState[],
): readonly SideEffect[] {
  const gaps =
    after.gaps.length > before.gaps.length ? after.gaps.filter((one) => !before.gaps.includes(one)) : [];
  // Helm reports a value that its schema refuses in three lines.
  const failure =
    gaps.length === 0 ? undefined : `with it, a part cannot be checked: ${gaps.slice(0, 3).join(' ')}`;
  const changed = [...before.objects].flatMap(([key, was]): readonly SideEffect[] => {
    const [{ file, name }, is] = [was, after.objects.get(key)];
    if (was.isIgnored) return [];
    if (is === undefined) return [{ file, reason: failure ?? `it would remove ${name}` }];
    const asked = [before, ...others].flatMap(({ objects }) => objects.get(key)?.findings ?? []);
    const stray = unaskedChange(was.value, is.value, asked);
    if (stray !== undefined)
      return [
        { file, field: stray.at(-1) ?? '', reason: `it would also change ${pointerOf(stray)} of ${name}` },
      ];
    const count = ({ findings }: CheckedObject, code: string): number =>
      findings.filter(({ rule }) => rule === code).length;
    const fresh = is.findings.findLast(({ rule }) => count(is, rule) > count(was, rule));
    return fresh === undefined
      ? []
      : [{ file, reason: `it would bring a finding of ${fresh.rule} to ${name}` }];
  });
  const added = [...after.objects]
    .filter(([key, { isIgnored }]) => !isIgnored && !before.objects.has(key))
    .map(([, { file, name }]) => ({ file, reason: `it would add ${name}` }));
  const all = [...changed, ...added];
  return all.length === 0 && failure !== undefined ? [{ reason: failure }] : all;
}

/** The first field that differs in another way than the fixes of the findings say. */
function unaskedChange(
  before: JsonValue,
  after: JsonValue,
  findings: readonly Finding[],
): readonly string[] | undefined {
  const changes = differences(before, after, []);
  if (changes.length === 0) return undefined;
  const fixes = findings.flatMap(({ rule, fix }) =>
    fix === undefined ? [] : [{ rule, index: 0, pointer: '', fix }],
  );
  const wanted = withFixes(before, fixes);
  const pinned = fixes.flatMap(({ fix }) => fix).filter(({ op }) => op === 'pin');
  return changes.find((keys) => {
    const [was, is] = [valueAt(before, keys), valueAt(after, keys)];
    if (isDeepStrictEqual(is, valueAt(wanted, keys))) return false;
    if (findings.some(({ rule, path }) => rule === UNSTABLE && path === pointerOf(keys))) return false;
    return !(
      pinned.some(({ path }) => isDeepStrictEqual(parsePointer(path), keys)) &&
      String(is).startsWith(`${String(was)}@`)
    );
  });
}

/** The paths of the innermost values that differ. A missing map counts as an empty one, and a list of another length as one value. */
function differences(
  a: JsonValue | undefined,
  b: JsonValue | undefined,
  path: readonly string[],
): readonly (readonly string[])[] {
  if (isDeepStrictEqual(a, b)) return [];
  if (Array.isArray(a) && Array.isArray(b) && a.length === b.length)
    return a.flatMap((item: JsonValue, index) => differences(item, b[index], [...path, String(index)]));
  if (!isObject(a ?? {}) || !isObject(b ?? {})) return [path];
  const keys = new Set([...Object.keys(a ?? {}), ...Object.keys(b ?? {})]);
  return [...keys].flatMap((key) => differences(fieldOf(a, key), fieldOf(b, key), [...path, key]));
}
