// SPDX-License-Identifier: Apache-2.0
// Compares two renderings of one chart, which differ for example because of `randAlphaNum` or `now`. Values of Secrets, checksums, a
// `caBundle` and the names of test hooks may differ. Any other object that differs cannot be approved, because the cluster would get
// another one.

import { parsePointer } from '../../base/json/pointer.ts';
import { EngineError } from '../error.ts';
import type { Evaluation } from '../evaluate/change.ts';
import { decide } from '../evaluate/decide/decision.ts';
import type { Finding } from '../evaluate/decide/finding.ts';
import {
  type Document,
  fieldOf,
  type JsonValue,
  locate,
  type Source,
  tryReadDocuments,
} from '../manifest/index.ts';
import { generatedValues } from '../record/harmless.ts';
import { isSecret } from '../record/secret.ts';
import { objectOf } from '../record/set.ts';
import { isTestHook } from '../record/unpinned.ts';
import type { YamlReader } from '../toolchain/yaml.ts';
import { compareRenderings, type Replacement, renaming, withPlaceholders } from './placeholders.ts';

const utf8 = new TextDecoder();

/** Adds the findings about objects that differ in each rendering to an evaluation, and computes its decision again. */
export function withUnstable(evaluation: Evaluation, findings: readonly Finding[]): Evaluation {
  if (findings.length === 0) return evaluation;
  const { decision } = evaluation;
  return { ...evaluation, decision: decide({ ...decision, findings: [...decision.findings, ...findings] }) };
}

/**
 * Refuses to record objects that differ in each rendering: a record approves exact objects, but the cluster would get different ones.
 * @throws {EngineError} RENDER_UNSTABLE for the first object; if there are several, `problems` has one entry for each
 */
export function refuseUnstable(findings: readonly Finding[]): void {
  const problems = findings.map(({ object, path, location }) => ({
    message: `${object.kind} ${JSON.stringify(object.name)} renders differently each time at ${path}, so it cannot be recorded`,
    ...(location === undefined ? {} : { location }),
  }));
  const [first] = problems;
  if (first === undefined) return;
  throw new EngineError('RENDER_UNSTABLE', first.message, {
    problems: problems.length > 1 ? problems : [],
    ...(first.location === undefined ? {} : { location: first.location }),
    hint: 'pass random or time-dependent parts as values, or check without --record',
  });
}

/** The rule name of findings about objects that differ in each rendering. */
export const UNSTABLE = 'render.unstable';

/** A rendering in the form that is evaluated, and the findings about its objects that cannot be approved. */
export interface SettledRendering {
  readonly source: Source;
  readonly unstable: readonly Finding[];
}

/**
 * Compares two renderings of the same source. `second` was rendered with another time and other random numbers. Returns the first one with
 * placeholders for what a set can leave open, and one finding for each object that differs in another way.
 */
export function settleRendering(first: Source, second: Source, reader: YamlReader): SettledRendering {
  const documents =
    Buffer.compare(first.bytes, second.bytes) === 0 ? undefined : tryReadDocuments(first, reader);
  // An unreadable stream is reported later, when it is read for the decision.
  if (documents === undefined) return { source: first, unstable: [] };
  const others = tryReadDocuments(second, reader) ?? [];
  const unpaired = [...missingFrom(documents, others)];
  const compared = missingFrom(others, documents).map((document) => {
    const other = takeCounterpart(document, unpaired, others);
    if (other === undefined) return { document, replacements: [], unstable: ['/metadata/name'] };
    if (nameOf(other) === nameOf(document)) return { document, ...compareRenderings(document, other) };
    return { document, replacements: [renaming(document, other)], unstable: [] };
  });
  const source = withPlaceholders(
    first,
    compared.flatMap(({ replacements }) => replacements),
  );
  const settled = source === first ? documents : (tryReadDocuments(source, reader) ?? []);
  const findings = compared.flatMap(({ document, replacements, unstable }) => {
    const result = settled[documents.indexOf(document)];
    const missed = replacements.filter((one) => !isReplaced(one, result)).map(({ pointer }) => pointer);
    const [path] = [...unstable, ...missed];
    return path === undefined
      ? []
      : [{ ...findingAt(document, path), location: locate(first, document, path) }];
  });
  // An object that is only in the second rendering has no line in the first one.
  const added = unpaired.filter((document) => !documents.some((known) => nameOf(known) === nameOf(document)));
  const generated = generatedIn(documents, others);
  return {
    source: generated.size === 0 ? source : { ...source, generated },
    unstable: [...findings, ...added.map((document) => findingAt(document, '/metadata/name'))],
  };
}

/** The random values of each Secret. Two Secrets with one id are left out, because one could pass for the other. */
function generatedIn(
  documents: readonly Document[],
  others: readonly Document[],
): ReadonlyMap<string, readonly string[]> {
  const secrets = documents.filter(({ value }) => isSecret(value));
  return new Map(
    [...Map.groupBy(secrets, nameOf)].flatMap(([name, [secret, namesake]]) => {
      const other = others.find((one) => nameOf(one) === name);
      const pointers = secret && other && !namesake ? generatedValues(secret.value, other.value) : [];
      return pointers.length === 0 ? [] : [[name, pointers]];
    }),
  );
}

/**
 * Removes the other rendering of an object from `unpaired`, and returns it. A test hook whose name is missing among all `others` takes the
 * next test hook of its kind, because Helm prints hooks in the order of their templates.
 */
function takeCounterpart(
  document: Document,
  unpaired: Document[],
  others: readonly Document[],
): Document | undefined {
  const isNamesake = (other: Document): boolean => nameOf(other) === nameOf(document);
  const isRenamed = (other: Document): boolean =>
    isTestHook(document) &&
    isTestHook(other) &&
    other.id?.kind === document.id?.kind &&
    other.id?.namespace === document.id?.namespace;
  const index = unpaired.findIndex(others.some(isNamesake) ? isNamesake : isRenamed);
  return index < 0 ? undefined : unpaired.splice(index, 1)[0];
}

const isReplaced = ({ pointer, placeholder }: Replacement, result: Document | undefined): boolean =>
  String(parsePointer(pointer).reduce(childOf, result?.value)).trim() === placeholder;

const childOf = (value: JsonValue | undefined, step: string): JsonValue | undefined =>
  Array.isArray(value) ? value[Number(step)] : fieldOf(value, step);

/** The documents that `others` lacks. A document that occurs several times must occur as often in `others`. */
function missingFrom(others: readonly Document[], documents: readonly Document[]): readonly Document[] {
  const left = new Map<string, number>();
  for (const { json } of others) left.set(utf8.decode(json), (left.get(utf8.decode(json)) ?? 0) + 1);
  return documents.filter(({ json }) => {
    const text = utf8.decode(json);
    const count = left.get(text) ?? 0;
    left.set(text, count - 1);
    return count <= 0;
  });
}

const nameOf = (document: Document): string => JSON.stringify(document.id ?? null);

const findingAt = (document: Document, path: string): Finding => ({
  rule: UNSTABLE,
  result: 'warn',
  message: `the object renders differently each time at ${path}, so it cannot be approved`,
  severity: 'medium',
  controls: [],
  remedy: 'pass random or time-dependent parts as values, or keep them in a Secret',
  object: objectOf(document),
  path,
});
