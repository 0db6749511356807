// SPDX-License-Identifier: Apache-2.0
// Compresses small values that a server holds by the thousand and rarely reads. The result is a string with one character for each byte,
// because a Buffer for each value would cost more memory than its content. It is valid only in the thread that made it.
import { deflateRawSync, inflateRawSync } from 'node:zlib';

/** A small value alone compresses badly. So the first value of each family is the dictionary for all later ones. */
const dictionaries: Uint8Array[] = [];
const families = new Map<string, number>();
/** The first character of a result is the number of its dictionary. Further families share the last one. */
const MOST_DICTIONARIES = 256;
const DICTIONARY_BYTES = 8_192;

/** The default chunk leaves a buffer of 16 KiB for the garbage collector at each call, and the system gets little of that back. */
const chunkFor = (bytes: number): number => Math.max(1_024, bytes);

/** @param family names values that resemble each other, such as the objects of one kind */
export function compress(value: string | Uint8Array, family: string): string {
  if (!families.has(family) && dictionaries.length < MOST_DICTIONARIES) {
    families.set(family, dictionaries.length);
    dictionaries.push(new Uint8Array(Buffer.from(value).subarray(0, DICTIONARY_BYTES)));
  }
  const index = families.get(family) ?? MOST_DICTIONARIES - 1;
  const options = { level: 3, dictionary: dictionaries[index], chunkSize: chunkFor(value.length >> 1) };
  return Buffer.concat([Uint8Array.of(index), deflateRawSync(value, options)]).toString('latin1');
}

export const decompress = (compressed: string): Buffer =>
  inflateRawSync(Buffer.from(compressed, 'latin1').subarray(1), {
    dictionary: dictionaries[compressed.charCodeAt(0)],
    chunkSize: chunkFor(compressed.length * 4),
  });
