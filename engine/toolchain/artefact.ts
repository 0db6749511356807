// SPDX-License-Identifier: Apache-2.0
// Loads the Go programs that ship as compressed WebAssembly (OPA, Helm with Kustomize, and Kubernetes' YAML reader and types). Each is
// checked against its digest before it runs.

import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { parseJson } from '../../base/json/parse.ts';
import { EngineError } from '../error.ts';

/** `node:zlib` is only loaded with the first program, because most runs need none. */
const load = createRequire(import.meta.url);

/** The Go programs that are built and shipped. The source of each one is in `programs/<name>`. */
export type ProgramName = 'kube' | 'rego' | 'render' | 'yaml';

/** Node accepts no smaller chunk size. */
const SMALLEST_CHUNK = 64;
const REINSTALL = 'reinstall countersign: one of its files is missing or was changed';

/**
 * Reads the module of a program, and compares it with the digest and size in its manifest, `<name>.json`, before anything compiles it.
 * @throws {EngineError} TOOLCHAIN_FAILED if the file is missing | TOOLCHAIN_DIGEST if it does not match its manifest
 */
export function readArtefact(directory: string, name: ProgramName): Uint8Array {
  const manifest = parseManifest(readOwn(join(directory, `${name}.json`)), name);
  const bytes = unpack(readOwn(join(directory, `${name}.wasm.zst`)), manifest);
  const digest = hash('sha256', bytes);
  if (digest !== manifest.wasmDigest) throw changed(name);
  return bytes;
}

/** The digest that the module of a program must have. @throws {EngineError} as {@link readArtefact} */
export const digestOfArtefact = (directory: string, name: ProgramName): string =>
  parseManifest(readOwn(join(directory, `${name}.json`)), name).wasmDigest;

function readOwn(path: string): Uint8Array {
  try {
    return readFileSync(path);
  } catch (cause) {
    throw new EngineError('TOOLCHAIN_FAILED', `cannot read ${JSON.stringify(path)}`, {
      hint: REINSTALL,
      cause,
    });
  }
}

function parseManifest(
  bytes: Uint8Array,
  name: ProgramName,
): { wasmDigest: string; size: number; name: string } {
  try {
    const { wasmDigest, size }: Record<string, unknown> = parseJson(new TextDecoder().decode(bytes));
    if (typeof wasmDigest === 'string' && typeof size === 'number') return { wasmDigest, size, name };
  } catch (cause) {
    throw changed(name, cause);
  }
  throw changed(name);
}

/**
 * Decompresses a module. The size in the manifest limits the output, so a changed file cannot fill the memory before
 * its digest is checked. The output is a single chunk, because joining chunks takes longer than decompressing.
 */
function unpack(packed: Uint8Array, manifest: { size: number; name: string }): Uint8Array {
  try {
    const { zstdDecompressSync }: typeof import('node:zlib') = load('node:zlib');
    const { size } = manifest;
    return zstdDecompressSync(packed, { maxOutputLength: size, chunkSize: Math.max(size, SMALLEST_CHUNK) });
  } catch (cause) {
    throw changed(manifest.name, cause);
  }
}

function changed(name: string, cause?: unknown): EngineError {
  return new EngineError('TOOLCHAIN_DIGEST', `the bundled program "${name}" does not match its manifest`, {
    hint: REINSTALL,
    cause,
  });
}
