// SPDX-License-Identifier: Apache-2.0
// Reads ordinary YAML files in one pass into the JSON that policies get. This is about ten times faster than Kubernetes' own reader in
// WebAssembly. It supports block collections, flow collections on one line, plain, quoted and block scalars, and comments. At the first
// sign of anything else, it gives up (ordinary.ts) and Kubernetes' reader reads that document (../mixed.ts). So both readers always give the same
// result.
//
// - chunks.ts checks the characters and splits the file into documents. scan.ts moves through their lines.
// - block.ts and flow.ts read collections; plain.ts, quoted.ts, folded.ts, literal.ts and text.ts read scalars.
// - writer.ts writes JSON with sorted keys.
// - places.ts and tree.ts record offsets when a document with findings is read again.
//
// `npm run suite -- fuzz-yaml` compares the values with those of Kubernetes' reader, and the offsets with those of npm's yaml.
// `readFast` returns the documents of a file, or undefined if it gives up. `readFastTree` returns the offsets within one document.
export { documentRanges, readFast } from './chunks.ts';
export { readFastTree } from './places.ts';
