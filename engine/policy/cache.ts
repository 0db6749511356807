// SPDX-License-Identifier: Apache-2.0
// Caches compiled policies on the disk, because compiling Rego takes most of the time of a short check.

import { type CacheFolder, openFileCache } from '../../base/files/cache.ts';
import { isRecord } from '../../base/json/fields.ts';
import { parseJson } from '../../base/json/parse.ts';
import type { RegoToolchain } from '../toolchain/rego.ts';
import {
  type CompiledPolicy,
  type CompileRequest,
  compilePolicy,
  digestSources,
  withMeter,
} from './compile.ts';
import type { Entry } from './rule.ts';

const FORMAT = { extension: 'policy', heading: 'countersign policy cache 14\n' } as const;

/** The folder for compiled policies, which makes repeated runs faster. */
export type PolicyCache = CacheFolder;

/**
 * Returns the cached module for the same sources and tools, or compiles it. Policies that get signed never use the
 * cache.
 */
export async function compileCached(
  request: CompileRequest,
  openToolchain: () => RegoToolchain,
  cache: PolicyCache | undefined,
): Promise<CompiledPolicy> {
  const files = cache && openFileCache(cache, FORMAT);
  if (files === undefined) return compilePolicy(request, openToolchain());
  const facts = [digestSources(request.sources), request.namespaces, request.codes ?? null];
  const found = decode(files.read(facts));
  if (found !== undefined) return found;
  const metered = withMeter(await compilePolicy(request, openToolchain()));
  files.write(facts, encode(metered));
  files.evict();
  return metered;
}

/**
 * Runs a check, unless it has passed for the same facts before. A failure is never remembered.
 * @param facts everything that the check depends on, as plain JSON values
 */
export function checkOnce(facts: unknown, cache: PolicyCache | undefined, check: () => void): void {
  const files = cache && openFileCache(cache, FORMAT);
  if (files?.read([FORMAT.heading, facts]) !== undefined) return;
  check();
  files?.write([FORMAT.heading, facts], Buffer.from('passed\n'));
}

/** The JSON part of a cache file: the fields of a `CompiledPolicy` other than its modules. */
interface Meta {
  readonly entries: readonly Entry[];
  readonly paths: readonly string[];
  readonly reads: CompiledPolicy['reads'];
  readonly kinds: CompiledPolicy['kinds'];
  readonly sources: string;
  /**
   * Bytes of the module. A module from OPA's compiler is followed in the file by its `metered` copy, which counts steps for the step limit.
   */
  readonly size: number;
}

const isMeta = (value: unknown): value is Meta =>
  isRecord(value) &&
  Array.isArray(value['entries']) &&
  Array.isArray(value['paths']) &&
  'sources' in value &&
  'size' in value;

/** Reads an entry: the length of the JSON part (4 bytes), the JSON part, and the modules. */
function decode(body: Buffer | undefined): CompiledPolicy | undefined {
  if (body === undefined) return undefined;
  try {
    const modules = 4 + body.readUInt32BE(0);
    const meta: unknown = parseJson(body.toString('utf8', 4, modules));
    if (!isMeta(meta)) return undefined;
    const { entries, paths, reads, kinds, sources, size } = meta;
    return {
      wasm: body.subarray(modules, modules + size),
      ...(body.length === modules + size ? {} : { metered: body.subarray(modules + size) }),
      entries,
      paths,
      ...(reads === undefined ? {} : { reads }),
      ...(kinds === undefined ? {} : { kinds }),
      sources,
    };
  } catch {
    return undefined; // damaged: compile
  }
}

function encode({ wasm, metered, entries, paths, reads, kinds, sources }: CompiledPolicy): Uint8Array {
  const facts: Meta = { entries, paths, reads, kinds, sources, size: wasm.length };
  const meta = Buffer.from(JSON.stringify(facts));
  const size = Buffer.alloc(4);
  size.writeUInt32BE(meta.length);
  return Buffer.concat([size, meta, wasm, metered ?? new Uint8Array()]);
}
