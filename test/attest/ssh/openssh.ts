// SPDX-License-Identifier: Apache-2.0
// Keys and signatures from the real ssh-keygen, and a hardware key in software.
import { execFileSync, spawnSync } from 'node:child_process';
import { generateKeyPairSync, hash, sign } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unarmour, wireStrings } from '../../../attest/ssh/wire.ts';

/** No agent of the person who runs the tests is asked. */
export const ENV = { PATH: process.env['PATH'] };

export const keygen = (args: readonly string[], input: Uint8Array = Buffer.alloc(0)): string =>
  execFileSync('ssh-keygen', args, { env: ENV, input, encoding: 'utf8', stdio: 'pipe' });

/** Makes a key, and returns the line of its `.pub` file. */
export function makeKey(file: string, options: readonly string[] = ['-t', 'ed25519']): string {
  keygen(['-q', '-N', '', '-C', 'a comment', ...options, '-f', file]);
  return readFileSync(`${file}.pub`, 'utf8').trim();
}

export const signed = (
  file: string,
  message: Uint8Array,
  namespace: string,
  more: readonly string[] = [],
): Buffer =>
  unarmour(keygen(['-Y', 'sign', '-n', namespace, '-f', file, ...more], message), 'SSH SIGNATURE') ??
  Buffer.alloc(0);

/** Whether ssh-keygen takes a signature as valid in the namespace `countersign`. */
export function keygenAccepts(folder: string, signature: Buffer, message: Uint8Array): boolean {
  const file = join(folder, 'candidate.sig');
  writeFileSync(
    file,
    `-----BEGIN SSH SIGNATURE-----\n${signature.toString('base64')}\n-----END SSH SIGNATURE-----\n`,
  );
  const args = ['-Y', 'check-novalidate', '-n', 'countersign', '-s', file];
  return spawnSync('ssh-keygen', args, { env: ENV, input: message }).status === 0;
}

export const lineOf = (type: string, ...fields: readonly (string | Uint8Array)[]): string =>
  `${type} ${wireStrings(type, ...fields).toString('base64')}`;

function mpint(bytes: Buffer): Buffer {
  const digits = bytes.subarray(bytes.findIndex((byte) => byte !== 0));
  return digits.readUInt8() < 0x80 ? digits : Buffer.concat([Buffer.of(0), digits]);
}

/** An SSHSIG in the namespace `countersign`, whose inner signature a function makes. */
export function sshsig(
  line: string,
  message: Uint8Array,
  inner: (data: Buffer) => Buffer,
  digest = 'sha512',
): Buffer {
  const data = wireStrings('countersign', '', digest, hash(digest, message, 'buffer'));
  const blob = Buffer.from(line.split(' ')[1] ?? '', 'base64');
  const fields = wireStrings(
    blob,
    'countersign',
    '',
    digest,
    inner(Buffer.concat([Buffer.from('SSHSIG'), data])),
  );
  return Buffer.concat([Buffer.from('SSHSIG\0\0\0\x01'), fields]);
}

/** Signs as a FIDO token does. Bit 0 of `flags` says that it was touched. */
export function hardwareKey(kind: 'ed25519' | 'ecdsa') {
  const isEd = kind === 'ed25519';
  const pair = isEd ? generateKeyPairSync('ed25519') : generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const point = pair.publicKey.export({ type: 'spki', format: 'der' }).subarray(isEd ? -32 : -65);
  const type = isEd ? 'sk-ssh-ed25519@openssh.com' : 'sk-ecdsa-sha2-nistp256@openssh.com';
  const line = lineOf(type, ...(isEd ? [] : ['nistp256']), point, 'ssh:');
  const signature = (message: Uint8Array, flags: number): Buffer =>
    sshsig(line, message, (data) => {
      const device = Buffer.of(flags, 0, 0, 0, 7);
      const bytes = Buffer.concat([hash('sha256', 'ssh:', 'buffer'), device, hash('sha256', data, 'buffer')]);
      const raw = sign(isEd ? null : 'sha256', bytes, { key: pair.privateKey, dsaEncoding: 'ieee-p1363' });
      const value = isEd ? raw : wireStrings(mpint(raw.subarray(0, 32)), mpint(raw.subarray(32)));
      return Buffer.concat([wireStrings(type, value), device]);
    });
  return { line, signature };
}

/** A public key that is the same in every run. Nobody has its private half. */
export const fixedLine = (name: string): string => lineOf('ssh-ed25519', hash('sha256', name, 'buffer'));
