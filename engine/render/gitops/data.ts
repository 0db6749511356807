// SPDX-License-Identifier: Apache-2.0
// Reads the ConfigMaps and Secrets that give a Flux source its variables and values, and tells which of their values are not known.
import { type Document, fieldOf, type JsonValue, textField } from '../../manifest/index.ts';
import type { GitOpsContext } from './context.ts';
import { type ConfigData, configDataOf, itemsOf, referencedObject } from './objects.ts';
import type { SpecNode } from './spec.ts';
import { STAND_IN } from './unknown.ts';

/** What is known of a ConfigMap or Secret. */
export interface KnownData {
  /** Its name for messages, such as `Secret "vars"`. */
  readonly name: string;
  readonly data: ConfigData;
  /** The object, if the repository has it. */
  readonly document?: Document;
  /** The keys whose values only the cluster has. Undefined if not even the keys are known. */
  readonly hidden: readonly string[] | undefined;
}

const ENCRYPTED = /ENC\[AES256_GCM,|\*\*SOPS\*\*/;

const keysOf = (value: JsonValue | undefined): readonly string[] => Object.keys(Object(value));

/**
 * The data of the object that a reference names; undefined if it is optional and missing.
 * @throws {EngineError} RENDER_SOURCE if it is missing, unless the check may be incomplete
 */
export function referencedData(
  reference: SpecNode,
  namespace: string | undefined,
  context: GitOpsContext,
): KnownData | undefined {
  const name = `${reference.at('kind').requiredText()} ${JSON.stringify(reference.at('name').requiredText())}`;
  const found = referencedObject(reference, 'v1', namespace, context);
  if (found !== undefined) return { name, document: found, ...splitData(found, context) };
  const makers = context.search?.mayLack ? makersOf(reference, namespace, context) : undefined;
  if (reference.at('optional').flag() && (makers ?? []).length === 0) return undefined;
  if (makers === undefined)
    return reference.refuse(
      `refers to ${name}, which is only in the cluster`,
      'pass its manifest with --values-from FILE',
    );
  const keys = makers.map(keysMadeBy);
  const isOpen = makers.length === 0 || keys.includes(undefined);
  return { name, data: {}, hidden: isOpen ? undefined : keys.flatMap((some) => some ?? []) };
}

/** Fetched content never gets the values of Secrets, because it could send them away as part of an address. */
function splitData(document: Document, { search }: GitOpsContext): Omit<KnownData, 'name'> {
  const isSecret = document.id?.kind === 'Secret';
  const entries = Object.entries(configDataOf(document));
  const hidden = entries
    .filter(([key, text = '']) => {
      const encoded = isSecret ? (textField(fieldOf(document.value, 'data'), key) ?? '') : '';
      return ENCRYPTED.test(text + encoded) || encoded.includes(STAND_IN) || (isSecret && search?.isFetched);
    })
    .map(([key]) => key);
  return { data: Object.fromEntries(entries.filter(([key]) => !hidden.includes(key))), hidden };
}

/** The ExternalSecrets and SealedSecrets from which an operator makes the Secret. */
function makersOf(
  reference: SpecNode,
  namespace: string | undefined,
  context: GitOpsContext,
): readonly Document[] {
  if (reference.at('kind').text() !== 'Secret') return [];
  const makers = context.objects.filter(
    ({ id, value }) =>
      (id?.kind === 'ExternalSecret' || id?.kind === 'SealedSecret') &&
      (id.namespace === undefined || namespace === undefined || id.namespace === namespace) &&
      (textField(fieldOf(fieldOf(value, 'spec'), 'target'), 'name') ?? id.name) ===
        reference.at('name').text(),
  );
  return context.nearest?.(makers) ?? makers;
}

/** The keys of the Secret that an operator makes. Undefined if the secret store chooses them. */
function keysMadeBy({ id, value }: Document): readonly string[] | undefined {
  const spec = fieldOf(value, 'spec');
  if (id?.kind === 'SealedSecret')
    return [...keysOf(fieldOf(spec, 'encryptedData')), ...keysOf(fieldOf(fieldOf(spec, 'template'), 'data'))];
  const template = fieldOf(fieldOf(spec, 'target'), 'template');
  const written = keysOf(fieldOf(template, 'data'));
  if (fieldOf(template, 'templateFrom') !== undefined) return undefined;
  if (written.length > 0 && textField(template, 'mergePolicy') !== 'Merge') return written;
  if (fieldOf(spec, 'dataFrom') !== undefined) return undefined;
  return [...written, ...itemsOf(spec, 'data').flatMap((one) => textField(one, 'secretKey') ?? [])];
}

/** Warnings about optional objects that were not passed. If the cluster has them, the controller uses them. */
export const missingOptionalWarnings = (
  references: SpecNode,
  namespace: string | undefined,
  context: GitOpsContext,
): readonly string[] =>
  references
    .list()
    .filter((reference) => referencedData(reference, namespace, context) === undefined)
    .map((reference) => {
      const [kind, name] = [reference.at('kind').requiredText(), reference.at('name').requiredText()];
      return `optional ${kind} ${JSON.stringify(name)} was not passed, so it counts as missing: if the cluster has it, pass its manifest with --values-from`;
    });
