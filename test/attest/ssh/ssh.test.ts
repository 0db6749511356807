// SPDX-License-Identifier: Apache-2.0
// Compares the reader of SSH keys and signatures with the real ssh-keygen.
import { createPrivateKey, sign } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { envelopeText, PAYLOAD_TYPE, preAuthEncoding } from '../../../attest/sign/envelope.ts';
import { parseSshKey, publicHalfOf, verifySshSignature } from '../../../attest/ssh/index.ts';
import { wireStrings } from '../../../attest/ssh/wire.ts';
import { readTrust, signersFor } from '../../../attest/trust/index.ts';
import { verifyEnvelope } from '../../../attest/verify/index.ts';
import { randomFrom } from '../../engine/schema/objects.ts';
import { fixedLine, hardwareKey, keygen, keygenAccepts, lineOf, makeKey, signed, sshsig } from './openssh.ts';

const folder = mkdtempSync(join(tmpdir(), 'countersign-ssh-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const OPTIONS = {
  ed25519: '-t ed25519',
  p256: '-t ecdsa -b 256 -m PEM',
  p384: '-t ecdsa -b 384',
  p521: '-t ecdsa -b 521',
  rsa: '-t rsa -b 2048 -m PEM',
};
const lines = Object.fromEntries(
  Object.entries(OPTIONS).map(([name, options]) => [name, makeKey(join(folder, name), options.split(' '))]),
);
const line = (name: string): string => lines[name] ?? '';
const privateOf = (name: string) => createPrivateKey(readFileSync(join(folder, name)));
const MESSAGE = Buffer.from('a statement');
const signerOf = (signature: Uint8Array, message: Uint8Array = MESSAGE) =>
  verifySshSignature(signature, message, 'countersign');

describe.each(Object.keys(OPTIONS))('a signature of ssh-keygen by a key of the kind %s', (name) => {
  const file = join(folder, name);
  const random = randomFrom(name.length * 31 + name.charCodeAt(1));
  const below = (limit: number): number => Math.floor(random() * limit);

  it('names its key for any message and both hashes, and only in its namespace', () => {
    const key = parseSshKey(line(name));
    expect([key.fingerprint, `${key.line} a comment`]).toEqual([
      keygen(['-lf', file]).split(' ')[1],
      line(name),
    ]);
    for (const [round, length] of [0, 1 + below(200), below(70_000), below(200)].entries()) {
      const message = Buffer.from(Array.from({ length }, () => below(256)));
      const signature = signed(file, message, 'countersign', ['-O', `hashalg=sha${round % 2 ? 256 : 512}`]);
      expect(signerOf(signature, message)?.line).toBe(key.line);
      expect(signerOf(signature, Buffer.concat([message, Buffer.of(0)]))).toBeUndefined();
      expect(verifySshSignature(signature, message, 'countersign-request')).toBeUndefined();
    }
  });

  it('is refused after a bit was flipped, or bytes were cut or added', () => {
    const whole = signed(file, MESSAGE, 'countersign');
    const changed = Array.from({ length: 40 }, (_, round) => {
      const at = round < 10 ? round : below(whole.length);
      const flipped = Buffer.from(whole);
      flipped.writeUInt8(whole.readUInt8(at) ^ (1 << below(8)), at);
      return [flipped, whole.subarray(0, at), Buffer.concat([whole, Buffer.alloc(1 + round)])];
    }).flat();
    expect(changed.filter((one) => signerOf(one) !== undefined)).toEqual([]);
  });
});

describe('a signature', () => {
  it.each(['ed25519', 'ecdsa'] as const)(
    'of a hardware key (%s) counts only if the key was touched',
    (kind) => {
      const key = hardwareKey(kind);
      expect(keygenAccepts(folder, key.signature(MESSAGE, 1), MESSAGE)).toBe(true);
      const signers = [1, 5, 0, 4].map((flags) => signerOf(key.signature(MESSAGE, flags))?.line);
      expect(signers).toEqual([key.line, key.line, undefined, undefined]);
    },
  );

  it.each([
    ['rsa-sha2-256', 'sha256', 'sha512', true],
    ['rsa-sha2-512', 'sha256', 'sha512', false],
    ['ssh-rsa', 'sha1', 'sha512', false],
    ['rsa-sha2-512', 'sha512', 'sha1', false],
  ])('by RSA needs SHA-2, as for ssh-keygen: %s with %s over %s', (algorithm, digest, outer, isValid) => {
    const inner = (data: Buffer) => wireStrings(algorithm, sign(digest, data, privateOf('rsa')));
    const signature = sshsig(line('rsa'), MESSAGE, inner, outer);
    expect([signerOf(signature) !== undefined, keygenAccepts(folder, signature, MESSAGE)]).toEqual([
      isValid,
      isValid,
    ]);
  });
});

describe('a public key', () => {
  const modulus = (bytes: number, first = 0x80) =>
    Buffer.concat([Buffer.from(first < 0x80 ? [first] : [0, first]), Buffer.alloc(bytes - 1, 0xff)]);
  const [E, ED] = [Buffer.of(1, 0, 1), fixedLine('bob')];
  const NOT = 'this is not a public SSH key: ';

  it.each([
    [lineOf('ssh-dss', 'p', 'q', 'g', 'y'), 'KEY_KIND', 'DSA keys are too weak to sign'],
    [
      lineOf('ssh-ed25519-cert-v01@openssh.com', 'nonce'),
      'KEY_KIND',
      'this is an SSH certificate, not a key',
    ],
    [lineOf('ssh-ed448', 'x'), 'KEY_KIND', 'SSH keys of the type "ssh-ed448" are not supported'],
    [
      lineOf('ssh-rsa', E, modulus(256, 0x7f)),
      'KEY_KIND',
      'the RSA key has 2047 bits, but must have 2048 to 16384',
    ],
    ['-----BEGIN OPENSSH PRIVATE KEY-----', 'KEY_KIND', 'this is a private key, not a public one'],
    [lineOf('ssh-rsa', Buffer.of(1), modulus(256)), 'KEY_UNREADABLE', `${NOT}its exponent is invalid`],
    [
      lineOf('ssh-rsa', Buffer.of(0, 3), modulus(256)),
      'KEY_UNREADABLE',
      `${NOT}a number in it is not positive, or is padded`,
    ],
    [
      lineOf('ecdsa-sha2-nistp256', 'nistp384', Buffer.alloc(65, 4)),
      'KEY_UNREADABLE',
      `${NOT}it is not an uncompressed point of nistp256`,
    ],
    [
      lineOf('ecdsa-sha2-nistp256', 'nistp256', Buffer.alloc(65, 4)),
      'KEY_UNREADABLE',
      expect.stringContaining(NOT),
    ],
    [lineOf('ssh-ed25519', Buffer.alloc(31, 4)), 'KEY_UNREADABLE', expect.stringContaining(NOT)],
    [lineOf('ssh-ed25519', Buffer.alloc(32, 4), ''), 'KEY_UNREADABLE', `${NOT}bytes follow its end`],
    [ED.slice(0, -4), 'KEY_UNREADABLE', `${NOT}it is cut off`],
    [`${ED}!`, 'KEY_UNREADABLE', `${NOT}its base64 is invalid`],
    [ED.replace('ssh-ed25519', 'ssh-rsa'), 'KEY_UNREADABLE', `${NOT}its content has the type ssh-ed25519`],
    [`${ED} bob\n${ED}`, 'KEY_UNREADABLE', `${NOT}it must be one line with a type and base64`],
    [`restrict ${ED}`, 'KEY_UNREADABLE', `${NOT}it must be one line with a type and base64`],
  ])('is refused with the cause (%#)', (text, code, message) => {
    expect(() => parseSshKey(text)).toThrow(expect.objectContaining({ code, message }));
  });

  it('is read from a private key file', () => {
    const text = readFileSync(join(folder, 'p384'), 'utf8');
    expect(publicHalfOf(text)).toEqual(parseSshKey(line('p384')));
    expect(publicHalfOf(line('p384'))).toBeUndefined();
    expect(() => publicHalfOf(text.slice(0, 99))).toThrow('the private SSH key is damaged');
  });
});

describe('an SSH key in a trust file', () => {
  const BOB = {
    name: 'bob',
    person: 'bob',
    uses: ['approval'],
    environments: ['production'],
    publicKey: line('p256'),
  };
  const trustOf = (...keys: readonly object[]) =>
    readTrust({
      apiVersion: 'countersign.dev/v1alpha1',
      kind: 'Trust',
      logs: [],
      keys: keys.map((key) => ({ ...BOB, ...key })),
    });
  const statement = Buffer.from(
    JSON.stringify({
      _type: 'https://in-toto.io/Statement/v1',
      subject: [{ digest: { sha256: 'ab' } }],
      predicateType: 'type',
      predicate: {},
    }),
  );
  const encoded = preAuthEncoding(PAYLOAD_TYPE, statement);
  const outcome = (signature: Buffer, environment = 'production', trust = trustOf({})): string => {
    const text = envelopeText(statement, parseSshKey(BOB.publicKey).fingerprint, signature);
    const options = { use: 'approval', predicateType: 'type', environment, at: new Date(0) } as const;
    const verdict = verifyEnvelope(Buffer.from(text), trust, options);
    return verdict.ok ? verdict.value.keyName : verdict.code;
  };
  const good = signed(join(folder, 'p256'), encoded, 'countersign');

  it('signs an envelope only by its own SSHSIG in the namespace of statements', () => {
    const others = [
      signed(join(folder, 'ed25519'), encoded, 'countersign'),
      signed(join(folder, 'p256'), encoded, 'countersign-request'),
      signed(join(folder, 'p256'), statement, 'countersign'),
      sign('sha256', encoded, privateOf('p256')),
    ];
    expect([good, ...others].map((one) => outcome(one))).toEqual(['bob', ...others.map(() => 'SIGNATURE')]);
  });

  it.each(['record', 'policy', 'provenance', 'import'])('never has the use %s', (use) => {
    expect(() => trustOf({ uses: ['approval', use] })).toThrow(`an SSH key cannot have the use ${use}`);
  });

  it('signs no Sigstore bundle', () => {
    expect(signersFor(trustOf({}), { use: 'approval', environment: 'production' })).toEqual([]);
  });

  it('may have other uses in other environments of the same person', () => {
    const staging = { name: 'again', uses: ['waiver'], environments: ['staging'] };
    const results = ['production', 'staging', 'test'].map((name) =>
      outcome(good, name, trustOf({}, staging)),
    );
    expect(results).toEqual(['bob', 'KEY_USE', 'KEY_ENVIRONMENT']);
    const pem = keygen(['-e', '-m', 'PKCS8', '-f', join(folder, 'p256.pub')]);
    for (const other of [
      { person: 'carol' },
      { environments: ['*'] },
      { environments: ['production'] },
      { publicKey: pem },
    ])
      expect(() => trustOf({}, { ...staging, ...other })).toThrow('the same key twice');
  });
});
