// SPDX-License-Identifier: Apache-2.0
// Names the value of a Helm chart that is behind a field of its output, also if that field is missing.
import { type JsonValue, parsePointerOrNone } from '../../manifest/index.ts';
import { decidingActions, type OutputValue, offsetAt, templateOffset } from './decided.ts';
import { likeIn } from './likeness.ts';
import { type Definitions, indexAt, type TemplateBody } from './marks.ts';
import { type OutlineField, outlineOf, valueInOutline } from './outline.ts';
import { valueRead, valuesIn } from './reads.ts';
import { ELEMENT } from './references.ts';
import { childOf, stepsIn } from './steps.ts';

/** The entry of `.Values` that a template prints (`path`), and the keys that lead from there to a field (`rest`). */
export interface ValueBehind {
  readonly path: readonly string[];
  readonly rest: readonly string[];
  /** How many keys of `rest` exist in the output. */
  readonly written: number;
  /** Whether the field is just this value. Otherwise `path` is only near it, such as the list that a `range` visits. */
  readonly isExact: boolean;
}

/** @param values gives the user's values for the chart of the template */
export function valueBehind(
  found: OutputValue,
  definitions: Definitions,
  values: () => readonly JsonValue[],
): ValueBehind | undefined {
  const { output, document, trail } = found;
  const keys = found.steps.slice(parsePointerOrNone(document.pointer).length);
  const existing = stepsIn(document.value, keys);
  const steps = [...existing, ...keys.slice(existing.length).map((key) => ({ key }))];
  const printed = printedBy(found, definitions, existing.length < keys.length);
  const last = trail.at(-1);
  if (printed?.isExact || last === undefined) return printed;
  const at = offsetAt(output.text, last.at);
  const offset = templateOffset(output, at) ?? 0;
  const isLiteral = output.marks[output.segments[indexAt(output.segments, at)]?.mark ?? -1]?.isText;
  if (isLiteral && existing.length === keys.length) return printed;
  const outline = { fields: fieldsOf(output.body, definitions), text: output.template };
  const value = keys.reduce<JsonValue | undefined>(childOf, document.value);
  const other =
    valueInOutline(outline, { steps, written: existing.length, offset }, definitions) ??
    (isLiteral ? undefined : likeIn(values(), { name: document.id?.name ?? '', steps, value }));
  if (other === undefined) return printed;
  const written = Math.max(0, existing.length - other.depth);
  return { path: other.path, rest: keys.slice(other.depth), written, isExact: true };
}

/** The value that the actions read which wrote the field, or its nearest parent. */
function printedBy(
  found: OutputValue,
  definitions: Definitions,
  isMissing: boolean,
): ValueBehind | undefined {
  const deciding = decidingActions(found);
  const path = deciding && valueRead(deciding.actions, definitions);
  if (deciding === undefined || path === undefined) return undefined;
  const { actions, rest, written } = deciding;
  const reads = valuesIn(actions, definitions);
  const isWhole = rest.length === 0 ? !isMissing : actions.every(({ includes }) => includes.length === 0);
  const isExact = isWhole && reads.every((one) => !one.includes(ELEMENT));
  return { path, rest, written, isExact };
}

const outlines = new WeakMap<TemplateBody, readonly OutlineField[]>();

function fieldsOf(body: TemplateBody, definitions: Definitions): readonly OutlineField[] {
  const fields = outlines.get(body) ?? outlineOf(body, definitions);
  outlines.set(body, fields);
  return fields;
}
