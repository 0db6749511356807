// SPDX-License-Identifier: Apache-2.0
// The SSH signature of a request to a server, and the nonce of a login. Both name the server's key, so that no other server accepts them.
import { hash } from 'node:crypto';

/** Differs from the namespace of statements, so that a request never counts as an approval. */
export const REQUEST_NAMESPACE = 'countersign-request';
/** A read may be repeated with the same signature, so that a hardware key is not touched at each poll. */
export const READ_VALID_MS = 10 * 60_000;
/** The signature of any other request also counts only once. */
export const WRITE_VALID_MS = 5 * 60_000;

/** The fields that the header carries beside the signature. */
interface SignatureFields {
  /** Seconds since 1970. */
  readonly time: number;
  /** 16 random bytes in hex. */
  readonly nonce: string;
  /** SHA-256 (hex) of the body. */
  readonly digest: string;
}

/** Everything that a signature covers. */
interface SignedRequest extends SignatureFields {
  /** The server's record key (SPKI DER). */
  readonly serverKey: Uint8Array;
  readonly method: string;
  /** The path with its query, as it is sent. */
  readonly path: string;
}

export const bodyDigest = (body: Uint8Array = new Uint8Array()): string => hash('sha256', body);

/** Whether a request changes nothing. `/v1/applied` is a search whose query is too large for an address. */
export const isRead = ({ method, path }: Pick<SignedRequest, 'method' | 'path'>): boolean =>
  method === 'GET' || (method === 'POST' && /^\/v1\/applied(?:\?|$)/.test(path));

/** The bytes that are signed. HTTP allows no line break in a method or a path, so each field has its own line. */
export const requestMessage = ({ serverKey, method, path, time, nonce, digest }: SignedRequest): Buffer =>
  Buffer.from(
    `${[`${REQUEST_NAMESPACE}/v1`, hash('sha256', serverKey), method, path, time, nonce, digest].join('\n')}\n`,
  );

/** The value of the header Authorization. @param signature the SSHSIG blob */
export const signatureHeader = (
  { time, nonce, digest }: SignatureFields,
  signature: Uint8Array,
  scheme = 'SSHSIG',
): string => `${scheme} ${time}.${nonce}.${digest}.${Buffer.from(signature).toString('base64url')}`;

const HEADER = /^([1-9]\d{0,10})\.([0-9a-f]{32})\.([0-9a-f]{64})\.([\w-]+)$/;

/** Parses what `signatureHeader` writes; undefined for any other text. Nothing is verified here. */
export function readRequestSignature(
  header: string,
  scheme = 'SSHSIG',
): (SignatureFields & { readonly signature: Uint8Array }) | undefined {
  const fields = header.startsWith(`${scheme} `) ? header.slice(scheme.length + 1) : '';
  const [, time, nonce = '', digest = '', signature = ''] = HEADER.exec(fields) ?? [];
  return time === undefined
    ? undefined
    : { time: Number(time), nonce, digest, signature: Buffer.from(signature, 'base64url') };
}

/**
 * How the nonce of a login for requests begins. The token inside a signed statement is public, and has another nonce.
 * @param address the server's address. The key alone is not enough, because another server can relay its proof
 */
export const loginPrefix = (serverKey: Uint8Array, address = ''): string =>
  `countersign.${hash('sha256', Buffer.concat([serverKey, Buffer.from(address)]), 'base64url')}.`;
