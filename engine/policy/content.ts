// SPDX-License-Identifier: Apache-2.0
// Digests that identify a policy on every machine. The digest of a module cannot: it depends on the folder of the sources and on the
// compiler, and both differ between a pipeline and the cluster that must recognise its policies.
import { hash } from 'node:crypto';
import { canonicalBytes } from '../record/canonical.ts';

/** SHA-256 (hex) of the texts of rules, in any order. Git changes the line ends on Windows, so they do not count. */
export function rulesDigest(texts: readonly string[]): string {
  const lines = texts.map((text) => `${hash('sha256', text.replaceAll('\r\n', '\n'))}\n`);
  return hash('sha256', lines.sort().join(''));
}

/** SHA-256 (hex) of the rules together with their data and parameters, which are given as JSON. */
export const contentDigest = (rules: string, data: Uint8Array): string =>
  hash('sha256', `${rules}\n${hash('sha256', canonicalBytes(data))}\n`);
