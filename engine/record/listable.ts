// SPDX-License-Identifier: Apache-2.0
// A record names each object by kind, namespace and name, as the cluster will know it. This file fills in missing namespaces, and refuses
// objects that cannot be named.

import { isRecord } from '../../base/json/fields.ts';
import { parseJson } from '../../base/json/parse.ts';
import type { CustomKind } from '../config/project.ts';
import { EngineError } from '../error.ts';
import { objectId } from '../evaluate/decide/finding.ts';
import {
  type Document,
  fieldOf,
  type JsonValue,
  type ObjectId,
  textField,
  withContent,
} from '../manifest/index.ts';
import { type CustomKinds, groupOf, isDefinition, kindOf, readCustomKinds } from '../schema/index.ts';
import { exactText, parseExact } from './canonical.ts';

/** Says whether objects of a kind are in a namespace. Undefined if the kind is unknown. */
export type Scopes = (id: ObjectId) => boolean | undefined;

/** Sources for the scope of custom kinds, besides the definitions among the documents. */
export interface ScopeSources {
  /** The definitions that were passed with `--crds`. */
  readonly customKinds?: CustomKinds | undefined;
  /** The scopes in the Project (`customKinds`), for kinds without a definition. */
  readonly stated?: readonly CustomKind[] | undefined;
}

/**
 * Looks up the scope of a kind: first among the built-in kinds, then in definitions among the documents, then in the passed definitions, then
 * in the Project. An object of a kind with an unknown scope cannot be recorded (`k8s-set-v1`).
 */
export function scopesOf(
  documents: readonly Document[],
  { customKinds, stated = [] }: ScopeSources = {},
): Scopes {
  const scopes = new Map(
    stated.map(({ group, kind, scope }) => [`${group}/${kind}`, scope === 'Namespaced']),
  );
  const own = documents.some(isDefinition) ? readCustomKinds(documents) : undefined;
  return ({ apiVersion, kind }) =>
    kindOf(apiVersion, kind)?.isNamespaced ??
    own?.isNamespaced(apiVersion, kind) ??
    customKinds?.isNamespaced(apiVersion, kind) ??
    scopes.get(`${groupOf(apiVersion)}/${kind}`);
}

/** Gives every object that needs a namespace and has none the one that it is applied to: that of its release, or else `fallback`. */
export function inNamespace(
  documents: readonly Document[],
  fallback: string | undefined,
  scopes: Scopes,
): readonly Document[] {
  return documents.map((document) => {
    const { id, destination: namespace = fallback } = document;
    const isBare = id !== undefined && id.namespace === undefined && scopes(id) === true;
    return isBare && namespace !== undefined ? withNamespace(document, id, namespace) : document;
  });
}

/** Like `inNamespace`, but changes only the object's id and not its content, so rules still see that the author stated no namespace. */
export const assumedIn = (
  documents: readonly Document[],
  namespace: string,
  scopes: Scopes,
): readonly Document[] =>
  documents.map((document) => {
    const { id } = document;
    const isBare = id !== undefined && id.namespace === undefined && scopes(id) === true;
    return isBare
      ? withContent(document, { ...id, namespace }, ({ json, value }) => ({ json, value }))
      : document;
  });

function withNamespace(document: Document, id: ObjectId, namespace: string): Document {
  // Malformed metadata cannot take a namespace.
  if (id.name === '' && !isRecord(fieldOf(document.value, 'metadata') ?? {})) return document;
  return withContent(document, { ...id, namespace }, (whole) => {
    const object: Record<string, unknown> = Object(parseExact(whole.json));
    const json = Buffer.from(
      exactText({ ...object, metadata: { ...Object(object['metadata']), namespace } }),
    );
    return { json, value: parseJson(json.toString()) };
  });
}

/**
 * Refuses objects that a record cannot name. Each object needs its final name, and its namespace if its kind has one.
 * @throws {EngineError} INPUT_SHAPE
 */
export function refuseUnrecordable(documents: readonly Document[], scopes: Scopes): void {
  for (const document of documents) {
    const { id } = document;
    if (id === undefined) continue;
    const fault = nameFault(document) ?? namespaceFault(id, scopes);
    if (fault === undefined) continue;
    throw new EngineError('INPUT_SHAPE', `${quoted(id)} ${fault.message}`, {
      hint: fault.hint,
      location: { file: document.file, line: document.line, column: 1 },
    });
  }
}

const quoted = (id: ObjectId): string => JSON.stringify(objectId(id));

interface Unrecordable {
  readonly message: string;
  readonly hint: string;
}

/** Why a record cannot name an object; undefined if it has a name. */
export function nameFault({ value }: Document): Unrecordable | undefined {
  const metadata = fieldOf(value, 'metadata');
  if (textField(metadata, 'name') !== undefined) return undefined;
  return textField(metadata, 'generateName') === undefined
    ? { message: 'has no name', hint: 'set metadata.name' }
    : {
        message: 'has generateName instead of a name, so it cannot be recorded',
        hint: nameHint(fieldOf(metadata, 'annotations')),
      };
}

/** Hooks use generateName to run more than once. Both tools can replace a named hook instead. */
function nameHint(annotations: JsonValue | undefined): string {
  if (fieldOf(annotations, 'argocd.argoproj.io/hook') !== undefined)
    return 'set metadata.name, and argocd.argoproj.io/hook-delete-policy: BeforeHookCreation to run the hook at each sync';
  if (fieldOf(annotations, 'helm.sh/hook') !== undefined)
    return 'set metadata.name, and helm.sh/hook-delete-policy: before-hook-creation to run the hook each time';
  return 'set metadata.name, so that the record names the object that is applied';
}

function namespaceFault(id: ObjectId, scopes: Scopes): Unrecordable | undefined {
  if (id.namespace !== undefined) return undefined;
  const isNamespaced = scopes(id);
  if (isNamespaced === false) return undefined;
  return isNamespaced === true
    ? { message: 'has no namespace', hint: 'pass the namespace that it is applied to: --namespace NAME' }
    : {
        message: 'has an unknown kind, so it may or may not need a namespace',
        hint: 'pass its CustomResourceDefinition with --crds, or set its scope under customKinds in the Project',
      };
}
