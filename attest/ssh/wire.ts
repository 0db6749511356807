// SPDX-License-Identifier: Apache-2.0
// The encoding of SSH keys and signatures. It is read strictly, so that each value has one spelling.
// https://www.rfc-editor.org/rfc/rfc4251#section-5
import { decodeBase64 } from '../../base/base64.ts';

/** Reads values one after another. Each function throws if the bytes do not hold such a value. */
export interface WireReader {
  bytes(length: number): Buffer;
  /** Bytes that follow their length. */
  string(): Buffer;
  text(): string;
  /** A positive `mpint`, as big-endian bytes without a leading zero. */
  number(): Buffer;
  /** Throws if bytes are left. */
  end(): void;
}

/** Starts to read at the first byte. */
export function wireReader(source: Uint8Array): WireReader {
  let rest = Buffer.from(source);
  const bytes = (length: number): Buffer => {
    if (length > rest.length) throw new Error('it is cut off');
    const taken = rest.subarray(0, length);
    rest = rest.subarray(length);
    return taken;
  };
  const string = (): Buffer => bytes(bytes(4).readUInt32BE());
  return {
    bytes,
    string,
    text: () => string().toString('latin1'),
    number: () => {
      const value = string();
      const [first = 0, second = 0] = value;
      if (first >= 0x80 || (first === 0 && second < 0x80))
        throw new Error('a number in it is not positive, or is padded');
      return first === 0 ? value.subarray(1) : value;
    },
    end: () => {
      if (rest.length > 0) throw new Error('bytes follow its end');
    },
  };
}

/** Writes each value after its length. */
export const wireStrings = (...values: readonly (string | Uint8Array)[]): Buffer =>
  Buffer.concat(
    values.flatMap((value) => {
      const [length, bytes] = [Buffer.alloc(4), Buffer.from(value)];
      length.writeUInt32BE(bytes.length);
      return [length, bytes];
    }),
  );

/** The bytes between `-----BEGIN LABEL-----` and its end line; undefined if the text has another form. */
export function unarmour(text: string, label: 'SSH SIGNATURE' | 'OPENSSH PRIVATE KEY'): Buffer | undefined {
  const body = new RegExp(`^-----BEGIN ${label}-----([^-]+)-----END ${label}-----$`).exec(text.trim())?.[1];
  return body === undefined ? undefined : decodeBase64(body.replaceAll(/\s/g, ''));
}
