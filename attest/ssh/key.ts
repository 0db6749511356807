// SPDX-License-Identifier: Apache-2.0
// Reads public SSH keys, and refuses the kinds that are too weak or that depend on an authority.
import { createPublicKey, hash, type KeyObject, type webcrypto } from 'node:crypto';
import { decodeBase64 } from '../../base/base64.ts';
import { messageOf, orUndefined } from '../../base/error.ts';
import { quoteShort } from '../../base/escape/quote.ts';
import { AttestError } from '../error.ts';
import { unarmour, type WireReader, wireReader } from './wire.ts';

/** A public SSH key of a supported kind. */
export interface SshKey {
  /** Such as `ssh-ed25519`. The types of hardware keys begin with `sk-`. */
  readonly type: string;
  readonly blob: Uint8Array;
  /** `SHA256:…`, as `ssh-keygen -l` prints it. */
  readonly fingerprint: string;
  /** The type and the blob in base64, without a comment. */
  readonly line: string;
}

/** How one type of key is encoded, and how it signs. */
interface KeyKind {
  readonly read: (reader: WireReader) => webcrypto.JsonWebKey;
  /** The accepted signature algorithms, each with its digest. Ed25519 has none. */
  readonly algorithms: ReadonlyMap<string, string | null>;
  /** For ECDSA: the length of a coordinate in bytes. */
  readonly width?: number;
}

/** A key with everything that verifying needs. */
export interface OpenedSshKey {
  readonly key: SshKey;
  readonly kind: KeyKind;
  readonly object: KeyObject;
  /** Only a hardware key has an application, usually `ssh:`. */
  readonly application?: Buffer;
}

const [MIN_RSA_BITS, MAX_RSA_BITS] = [2048, 16_384];
const NEW_KEY = 'use an Ed25519, ECDSA or RSA key; ssh-keygen -t ed25519 makes one';

const base64url = (bytes: Buffer): string => bytes.toString('base64url');

const ed25519 = (type: string): readonly [string, KeyKind] => [
  type,
  {
    read: (reader) => ({ kty: 'OKP', crv: 'Ed25519', x: base64url(reader.string()) }),
    algorithms: new Map([[type, null]]),
  },
];

function ecdsa(type: string, bits: number, digest: string): readonly [string, KeyKind] {
  const width = Math.ceil(bits / 8);
  const read = (reader: WireReader): webcrypto.JsonWebKey => {
    const [curve, point] = [reader.text(), reader.string()];
    if (curve !== `nistp${bits}` || point.length !== 1 + 2 * width || point[0] !== 4)
      throw new Error(`it is not an uncompressed point of nistp${bits}`);
    const [x, y] = [point.subarray(1, 1 + width), point.subarray(1 + width)];
    return { kty: 'EC', crv: `P-${bits}`, x: base64url(x), y: base64url(y) };
  };
  return [type, { read, algorithms: new Map([[type, digest]]), width }];
}

function readRsa(reader: WireReader): webcrypto.JsonWebKey {
  const [e, n] = [reader.number(), reader.number()];
  const bits = n.length * 8 - (Math.clz32(n.readUInt8()) - 24);
  if (bits < MIN_RSA_BITS || bits > MAX_RSA_BITS)
    throw refused(`the RSA key has ${bits} bits, but must have ${MIN_RSA_BITS} to ${MAX_RSA_BITS}`);
  // With the exponent 1, everybody could sign.
  const exponent = e.length > 6 ? 0 : e.readUIntBE(0, e.length);
  if (exponent < 3 || exponent % 2 === 0) throw new Error('its exponent is invalid');
  return { kty: 'RSA', e: base64url(e), n: base64url(n) };
}

const KINDS: ReadonlyMap<string, KeyKind> = new Map([
  ed25519('ssh-ed25519'),
  ed25519('sk-ssh-ed25519@openssh.com'),
  ecdsa('ecdsa-sha2-nistp256', 256, 'sha256'),
  ecdsa('ecdsa-sha2-nistp384', 384, 'sha384'),
  ecdsa('ecdsa-sha2-nistp521', 521, 'sha512'),
  ecdsa('sk-ecdsa-sha2-nistp256@openssh.com', 256, 'sha256'),
  // The algorithm `ssh-rsa` uses SHA-1, so it is missing here.
  [
    'ssh-rsa',
    {
      read: readRsa,
      algorithms: new Map([
        ['rsa-sha2-256', 'sha256'],
        ['rsa-sha2-512', 'sha512'],
      ]),
    },
  ],
]);

const refused = (message: string, hint = NEW_KEY): AttestError =>
  new AttestError('KEY_KIND', message, { hint });

const unreadable = (why: string): AttestError =>
  new AttestError('KEY_UNREADABLE', `this is not a public SSH key: ${why}`, {
    hint: 'copy the whole line of the .pub file, such as "ssh-ed25519 AAAA…"',
  });

function kindOf(type: string): KeyKind {
  const kind = KINDS.get(type);
  if (kind !== undefined) return kind;
  if (type.endsWith('-cert-v01@openssh.com'))
    throw refused(
      'this is an SSH certificate, not a key',
      'use the key itself: the .pub file without "-cert" in its name',
    );
  if (type === 'ssh-dss') throw refused('DSA keys are too weak to sign');
  throw refused(`SSH keys of the type ${quoteShort(type)} are not supported`);
}

/** Reads the binary form of a public key. @throws {AttestError} KEY_UNREADABLE | KEY_KIND */
export function openSshKey(blob: Uint8Array): OpenedSshKey {
  try {
    const reader = wireReader(blob);
    const type = reader.text();
    const kind = kindOf(type);
    const object = createPublicKey({ key: kind.read(reader), format: 'jwk' });
    const hardware = type.startsWith('sk-') ? { application: reader.string() } : {};
    reader.end();
    const fingerprint = `SHA256:${hash('sha256', blob, 'base64').replace(/=+$/, '')}`;
    const line = `${type} ${Buffer.from(blob).toString('base64')}`;
    return { key: { type, blob, fingerprint, line }, kind, object, ...hardware };
  } catch (error) {
    throw error instanceof AttestError ? error : unreadable(messageOf(error));
  }
}

/** Whether a text begins like a public SSH key, valid or not. */
export const isSshKeyLine = (text: string): boolean => /^\s*(?:ssh|ecdsa|sk)-/.test(text);

/**
 * Reads one line of a `.pub` file: the type, the key in base64, and an optional comment. The options of `authorized_keys` are refused,
 * because nothing would enforce them.
 * @throws {AttestError} KEY_UNREADABLE | KEY_KIND (DSA, a certificate, a short RSA key or a private key)
 */
export function parseSshKey(line: string): SshKey {
  if (line.includes('PRIVATE KEY-----'))
    throw refused(
      'this is a private key, not a public one',
      'give its .pub file, and replace this key if others could read it',
    );
  const [, type, base64] = /^(\S+)[ \t]+(\S+)(?:[ \t].*)?$/.exec(line.trim()) ?? [];
  if (base64 === undefined || !isSshKeyLine(line))
    throw unreadable('it must be one line with a type and base64');
  const blob = decodeBase64(base64);
  if (blob === undefined) throw unreadable('its base64 is invalid');
  const { key } = openSshKey(blob);
  if (key.type !== type) throw unreadable(`its content has the type ${key.type}`);
  return key;
}

/** The key as Node's crypto has it. */
export const keyObjectOf = ({ blob }: SshKey): KeyObject => openSshKey(blob).object;

/**
 * The public key in a private key file of OpenSSH, which is readable without the passphrase. Undefined for any other text.
 * @throws {AttestError} KEY_UNREADABLE | KEY_KIND
 */
export function publicHalfOf(text: string): SshKey | undefined {
  if (!text.includes('-----BEGIN OPENSSH PRIVATE KEY-----')) return undefined;
  const blob = orUndefined(() => {
    const reader = wireReader(unarmour(text, 'OPENSSH PRIVATE KEY') ?? Buffer.alloc(0));
    // The magic, the cipher, the key derivation with its options, and the number of keys come first.
    reader.bytes('openssh-key-v1\0'.length);
    for (let skipped = 0; skipped < 3; skipped++) reader.string();
    reader.bytes(4);
    return reader.string();
  });
  if (blob === undefined) throw new AttestError('KEY_UNREADABLE', 'the private SSH key is damaged');
  return openSshKey(blob).key;
}
