// SPDX-License-Identifier: Apache-2.0
// Keeps the values of Kubernetes Secrets out of native rules and digests. Rules see only the class and length of each value, and digests
// cover only the names of the keys.
import { isRecord } from '../../base/json/fields.ts';
import { pointerOf } from '../../base/json/pointer.ts';
import { type Document, isObject, type JsonObject, type JsonValue } from '../manifest/document.ts';

/** The annotation in which kubectl stores the whole object as it was applied, with the values of a Secret. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** Whether this is a core/v1 Secret, the only built-in kind with secret values. */
export function isSecret(value: JsonValue): value is JsonObject {
  return isObject(value) && value['apiVersion'] === 'v1' && value['kind'] === 'Secret';
}

/** A value as SOPS encrypts it. */
const SOPS = /^ENC\[AES256_GCM,data:[A-Za-z0-9+/=]*,iv:[A-Za-z0-9+/=]+,tag:[A-Za-z0-9+/=]+,type:[a-z]+\]$/;

export const isEncrypted = (text: string): boolean => SOPS.test(text);

/** The mask that rendering writes instead of an encrypted value, a variable of Flux, and a placeholder of Argo CD's Vault plugin. */
const PLACEHOLDER = /^(?:\*\*SOPS\*\*|\{"mask":"\*\*SOPS\*\*"\}|\$\{\w+\}|<path:[\w/.-]+#[\w.#-]+>)$/;

/** Whether a value, plain or in base64, only stands for a secret that is filled in later. */
export function isPlaceholder(text: string): boolean {
  const decoded = Buffer.from(text, 'base64');
  return (
    PLACEHOLDER.test(text) || (PLACEHOLDER.test(decoded.toString()) && decoded.toString('base64') === text)
  );
}

/** Describes a secret value for native rules, which see only its class and length. */
function shapeOf(value: JsonValue, encoded: boolean): JsonObject {
  if (typeof value !== 'string') return { class: 'malformed', length: 0 };
  if (isEncrypted(value)) return { class: 'encrypted', length: value.length };
  const length = encoded ? Buffer.from(value, 'base64').length : Buffer.byteLength(value);
  const shape = { class: length === 0 ? 'empty' : encoded ? 'base64' : 'text', length };
  return isPlaceholder(value) ? { ...shape, placeholder: true } : shape;
}

function shapesOf(
  values: JsonValue | undefined,
  encoded: boolean,
  harmless: Document['harmless'],
): JsonValue {
  if (!isObject(values)) return { class: 'malformed', length: 0 };
  return Object.fromEntries(
    Object.entries(values).map(([key, value]) => {
      const why = harmless?.[pointerOf([encoded ? 'data' : 'stringData', key])];
      return [key, { ...shapeOf(value, encoded), ...(why && { harmless: why }) }];
    }),
  );
}

/** The sorted names of the keys. Empty if the values are not a mapping. */
export const sortedKeyNames = (values: unknown): readonly string[] =>
  isRecord(values) ? Object.keys(values).sort() : [];

/** Removes the annotation in which kubectl stores the whole object, because it contains the values too. */
export function withoutLastApplied(metadata: JsonValue | undefined): JsonValue | undefined {
  if (!isObject(metadata) || !isObject(metadata['annotations'])) return metadata;
  const { [LAST_APPLIED]: _dropped, ...annotations } = metadata['annotations'];
  return { ...metadata, annotations };
}

function replaceValues(
  secret: JsonObject,
  replace: (values: JsonValue | undefined, encoded: boolean) => JsonValue,
): Uint8Array {
  const metadata = withoutLastApplied(secret['metadata']);
  const reduced = {
    ...secret,
    ...(metadata === undefined ? {} : { metadata }),
    ...('data' in secret ? { data: replace(secret['data'], true) } : {}),
    ...('stringData' in secret ? { stringData: replace(secret['stringData'], false) } : {}),
  };
  return Buffer.from(JSON.stringify(reduced));
}

/** The JSON bytes of an object for native rules. The values of a Secret are replaced by `{class, length}`, and marked if `harmless`. */
export function reduceSecret(
  document: Pick<Document, 'json' | 'value'>,
  harmless?: Document['harmless'],
): Uint8Array {
  if (!isSecret(document.value)) return document.json;
  return replaceValues(document.value, (values, encoded) => shapesOf(values, encoded, harmless));
}

/**
 * The JSON bytes of an object for digests. The values of a Secret are replaced by the sorted names of the keys, because a digest of the
 * values would let anyone test guesses.
 */
export function digestForm(document: Document): Uint8Array {
  return isSecret(document.value) ? replaceValues(document.value, sortedKeyNames) : document.json;
}
