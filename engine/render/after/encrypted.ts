// SPDX-License-Identifier: Apache-2.0
// Handles SOPS encryption in the output of a Flux Kustomization. Only the cluster has the key, so encrypted values of Secrets are masked,
// and any other encrypted content is refused.
import { EngineError } from '../../error.ts';
import {
  type Document,
  fieldOf,
  idOf,
  type JsonValue,
  locate,
  type ObjectId,
  readDocuments,
  type Source,
} from '../../manifest/index.ts';
import type { RenderResponse } from '../program.ts';
import { changeEach, type PostProcessingTools, piecesOf, streamOf } from './pieces.ts';

/** Replaces a value that only the cluster can decrypt. `flux build kustomization` prints the same mask. */
const MASK = '**SOPS**';
const DOCKER = 'kubernetes.io/dockerconfigjson';
const ENCRYPTED = /ENC\[AES256_GCM,/;
/** The suffix that Kustomize adds to the name of a generated object: a hash of its content, in an alphabet without vowels. */
const HASHED = /-[2456789bcdfghkmt]{10}$/;
const HINT =
  "encrypt only the values of Secrets, with one Secret in each file: sops encrypt --encrypted-regex '^(data|stringData)$'";

/**
 * Returns the rendered YAML (`response`) with the encrypted values of Secrets masked. Their field `sops` moves to the map `sops` of the
 * result. Masking changes no decision, since policies do not see the values of Secrets and digests do not cover them.
 *
 * Flux decrypts before it replaces variables, and a variable could hide an encrypted value. So the stream is checked both before that step
 * and after it (`source`).
 * @param before the same stream, before its variables were replaced
 * @throws {EngineError} RENDER_SOURCE if anything except values of Secrets is encrypted, since the applied objects are then unknown
 * @see https://fluxcd.io/flux/components/kustomize/kustomizations/#decryption
 */
export function hideEncrypted(
  response: RenderResponse,
  before: Source,
  { source, yaml }: Pick<PostProcessingTools, 'source' | 'yaml'>,
): RenderResponse {
  if (response.stream.length === 0) return response;
  for (const stream of before === source ? [source] : [before, source])
    for (const document of readDocuments([stream], yaml)) refuseHidden(document, stream);
  const names: string[] = [];
  const sops = new Map<string, JsonValue>();
  const pieces = changeEach(
    piecesOf(response),
    (value) => {
      const shown = isSecret(idOf(value)) ? withMasks(value) : value;
      if (shown !== value) names.push(JSON.stringify(idOf(value)?.name));
      const metadata = fieldOf(value, 'sops');
      if (shown !== value && metadata !== undefined) sops.set(JSON.stringify(idOf(value)), metadata);
      return shown;
    },
    yaml,
  );
  if (names.length === 0) return response;
  return {
    ...response,
    ...streamOf(pieces),
    sops,
    warnings: [
      ...response.warnings,
      `${MASK} stands for the encrypted values of Secret ${[...new Set(names)].join(', ')}: only the cluster has the key`,
    ],
  };
}

/**
 * Refuses an object that masking cannot handle: one with other encrypted parts, or a Secret whose name has a hash of encrypted content. An
 * object's own claim to need no decryption is ignored, since it may be false.
 */
function refuseHidden(document: Document, source: Source): void {
  const { id, value } = document;
  // Flux decrypts every object of kind Secret, in any API group. Only the values of `v1` Secrets are hidden from policies and may be
  // masked.
  const shown = id?.kind === 'Secret' ? withMasks(value) : value;
  const isRenamed = shown !== value && isGenerated(document) && HASHED.test(id?.name ?? '');
  if (isEncrypted(shown) || isRenamed || (shown !== value && !isSecret(id)))
    throw new EngineError('RENDER_SOURCE', refusal(document, isRenamed), {
      location: locate(source, document, ''),
      hint: HINT,
    });
}

const isSecret = (id: ObjectId | undefined): boolean => id?.apiVersion === 'v1' && id.kind === 'Secret';

const isEncrypted = (value: JsonValue | undefined): boolean => ENCRYPTED.test(JSON.stringify(value ?? null));

/** Whether Kustomize generated the Secret from an encrypted file. A Secret that was encrypted itself has a field `sops`. */
const isGenerated = ({ value }: Document): boolean => fieldOf(value, 'sops') === undefined;

function refusal({ id }: Document, isRenamed: boolean): string {
  const name = `${id?.kind ?? 'an object'} ${JSON.stringify(id?.name ?? '')}`;
  return isRenamed
    ? `the name of ${name} depends on an encrypted file, and only the cluster has the key`
    : `${name} has encrypted parts other than the values of a Secret, and only the cluster has the key`;
}

/** Masks the encrypted values of a Secret. Returns the same object if nothing is encrypted. */
function withMasks(value: JsonValue): JsonValue {
  const { sops, ...secret }: { readonly [name: string]: JsonValue } = Object(value);
  const mask = secret['type'] === DOCKER ? JSON.stringify({ mask: MASK }) : MASK;
  const data = masked(secret['data'], Buffer.from(mask).toString('base64'), fromBase64);
  const stringData = masked(secret['stringData'], mask, String);
  const isSame = sops === undefined && data === secret['data'] && stringData === secret['stringData'];
  if (isSame) return value;
  return {
    ...secret,
    ...(data === undefined ? {} : { data }),
    ...(stringData === undefined ? {} : { stringData }),
  };
}

const fromBase64 = (item: JsonValue): string => Buffer.from(String(item), 'base64').toString('latin1');

/**
 * Masks the encrypted entries of `data` or `stringData`, also those that only `decode` reveals. Returns `values` itself if there are none.
 */
function masked(
  values: JsonValue | undefined,
  mask: string,
  decode: (item: JsonValue) => string,
): JsonValue | undefined {
  const entries: readonly (readonly [string, JsonValue])[] = Object.entries(Object(values));
  const isHidden = (item: JsonValue): boolean => isEncrypted(item) || ENCRYPTED.test(decode(item));
  if (!entries.some(([, item]) => isHidden(item))) return values;
  // In a file of variables, SOPS adds entries of its own, which decryption removes.
  const kept = entries.filter(([key]) => !key.startsWith('sops_'));
  return Object.fromEntries(kept.map(([key, item]) => [key, isHidden(item) ? mask : item]));
}
