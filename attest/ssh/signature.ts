// SPDX-License-Identifier: Apache-2.0
// Verifies signatures in OpenSSH's format SSHSIG. The files PROTOCOL.sshsig and PROTOCOL.u2f of OpenSSH define it.
import { hash, verify } from 'node:crypto';
import { orUndefined } from '../../base/error.ts';
import { type OpenedSshKey, openSshKey, type SshKey } from './key.ts';
import { wireReader, wireStrings } from './wire.ts';

/** The namespace of signed statements. A signature for another purpose, such as a Git commit or a request, is never a statement. */
export const STATEMENT_NAMESPACE = 'countersign';

const MAGIC = Buffer.from('SSHSIG');
const VERSION = 1;
const HASHES = ['sha256', 'sha512'];
/** The flag by which a hardware key says that somebody touched it. */
const USER_PRESENT = 0x01;

/**
 * Returns the key that signed a message in this namespace, or undefined if the signature is invalid. The key comes from the signature, so
 * the caller must compare it with the keys that it trusts. No content of `signature` makes this function throw.
 * @param signature the bytes between the BEGIN and END lines that `ssh-keygen -Y sign` writes
 */
export const verifySshSignature = (
  signature: Uint8Array,
  message: Uint8Array,
  namespace: string,
): SshKey | undefined => orUndefined(() => signerOf(signature, message, namespace));

function signerOf(signature: Uint8Array, message: Uint8Array, namespace: string): SshKey | undefined {
  const reader = wireReader(signature);
  if (!reader.bytes(MAGIC.length).equals(MAGIC) || reader.bytes(4).readUInt32BE() !== VERSION)
    return undefined;
  const opened = openSshKey(reader.string());
  const [stated, reserved, algorithm, inner] = [reader.text(), reader.text(), reader.text(), reader.string()];
  reader.end();
  if (stated !== namespace || reserved !== '' || !HASHES.includes(algorithm)) return undefined;
  const fields = wireStrings(namespace, '', algorithm, hash(algorithm, message, 'buffer'));
  return isSignedBy(opened, Buffer.concat([MAGIC, fields]), inner) ? opened.key : undefined;
}

function isSignedBy({ kind, object, application }: OpenedSshKey, data: Buffer, inner: Buffer): boolean {
  const reader = wireReader(inner);
  const digest = kind.algorithms.get(reader.text());
  const value = reader.string();
  // A hardware key adds one byte of flags and a counter, and signs both.
  const device = reader.bytes(application === undefined ? 0 : 5);
  reader.end();
  if (digest === undefined) return false;
  if (application !== undefined && (device.readUInt8() & USER_PRESENT) === 0) return false;
  const signed =
    application === undefined
      ? data
      : Buffer.concat([hash('sha256', application, 'buffer'), device, hash('sha256', data, 'buffer')]);
  if (kind.width !== undefined)
    return verify(digest, signed, { key: object, dsaEncoding: 'ieee-p1363' }, ecdsaPair(value, kind.width));
  // Some agents drop the leading zeros of an RSA signature, and OpenSSH accepts that.
  const bits = object.asymmetricKeyDetails?.modulusLength;
  return verify(digest, signed, object, bits === undefined ? value : padded(value, Math.ceil(bits / 8)));
}

/** The numbers r and s of an ECDSA signature, each in `width` bytes. */
function ecdsaPair(value: Buffer, width: number): Buffer {
  const reader = wireReader(value);
  const pair = [reader.number(), reader.number()];
  reader.end();
  return Buffer.concat(pair.map((number) => padded(number, width)));
}

/** @throws {RangeError} if the number is too long */
const padded = (number: Buffer, width: number): Buffer =>
  Buffer.concat([Buffer.alloc(width - number.length), number]);
