// SPDX-License-Identifier: Apache-2.0
// Finds the objects of a recorded set in the stored inputs or in a change bundle, and renders them as YAML lines for a diff. An object is
// shown only if it matches its digest in the record. The "normal form" is the canonical JSON that this digest covers.

import { hash } from 'node:crypto';
import { at, isRecord } from '../../base/json/fields.ts';
import { withoutNamespace } from '../../engine/delivery/ids.ts';
import { objectId } from '../../engine/evaluate/decide/finding.ts';
import { parseExact } from '../../engine/record/canonical.ts';
import { normalFormOf } from '../../engine/record/normal.ts';
import type { DecisionPredicate } from '../../engine/record/predicate.ts';
import { objectOf } from '../../engine/record/set.ts';
import { storedInputsOrReason } from '../../reports/explain/stored_inputs.ts';
import { amountOf, credentialsIn, type YamlLine, yamlLinesOf } from '../../reports/html/yaml/index.ts';

/** One side of a diff: a recorded set, and the normal forms of its objects if a change bundle or a request has them. */
export interface Side {
  readonly decision: DecisionPredicate;
  readonly bundled?: ReadonlyMap<string, Uint8Array> | undefined;
  /** The list of a large set, from its request. */
  readonly listing?: string | undefined;
}

/** Returns the lines of an object; undefined if it was not stored or has another digest. */
export type ObjectLines = (id: string, digest: string) => readonly YamlLine[] | undefined;

/** Opens the contents of a set. Stored inputs are read on first use. */
export function openObjectLines(state: string, { decision, bundled }: Side): ObjectLines {
  let stored: ReadonlyMap<string, () => Uint8Array> | undefined;
  const storedForm = (id: string): Uint8Array | undefined => {
    const input = stored === undefined ? storedInputsOrReason(state, decision) : undefined;
    stored ??= new Map(
      (typeof input === 'object' ? input.change.documents : [])
        // Other files, such as the values of a chart, may have secrets under any name.
        .filter((document) => document.id !== undefined)
        .map((document) => [objectId(objectOf(document)), () => normalFormOf(document)]),
    );
    return stored.get(id)?.();
  };
  return (id, digest) => {
    const form = bundled?.get(id) ?? bundled?.get(withoutNamespace(id)) ?? storedForm(id);
    return form !== undefined && hash('sha256', form) === digest
      ? linesOfForm(form, credentialsIn(decision, id))
      : undefined;
  };
}

/** The lines of an object in its normal form. `credentials` are the JSON pointers of secrets, whose values are hidden. */
export function linesOfForm(form: Uint8Array, credentials: readonly string[]): readonly YamlLine[] {
  const value = parseExact(form);
  const isSecret = at(value, 'kind') === 'Secret' && at(value, 'apiVersion') === 'v1';
  return yamlLinesOf(isSecret && isRecord(value) ? withKeys(value) : value, {
    noteOf: amountOf,
    credentials,
  });
}

/** The normal form of a Secret lists the names of its keys. They are shown as people write them, each with a hidden value. */
const withKeys = (secret: Readonly<Record<string, unknown>>): unknown =>
  Object.fromEntries(
    Object.entries(secret).map(([key, value]) =>
      (key === 'data' || key === 'stringData') && Array.isArray(value)
        ? [key, Object.fromEntries(value.map((name) => [String(name), '']))]
        : [key, value],
    ),
  );
