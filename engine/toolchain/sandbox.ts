// SPDX-License-Identifier: Apache-2.0
// The minimal WASI environment of the bundled Go programs. They parse untrusted input, so they get no files, network or environment
// variables.
import { generateKeyPairSync, randomFillSync } from 'node:crypto';

const SUCCESS = 0;
const BAD_FILE = 8;
const NOT_THERE = 52;
const MONOTONIC_CLOCK = 1;
/**
 * The default time of the wall clock, in nanoseconds. It is fixed, because no output of a program may depend on the
 * time.
 */
const FIXED_TIME_NS = 1_000_000_000_000_000_000n;
const STDERR_MAX_CHARACTERS = 65_536;

/** Everything that a program can access, as an import object for its module. */
export interface Sandbox {
  readonly imports: WebAssembly.Imports;
  /** Connects the memory that the instance exports. This must happen before the program runs. */
  attach(memory: WebAssembly.Memory): void;
  /** Returns the end of what the program wrote to its stderr, where Go reports the reason of a crash. */
  stderr(): string;
}

/** Thrown to leave a program that asked to exit, because there is no process to end. */
class ProgramExit extends Error {}

/**
 * Creates the environment of one instance. It has a monotonic clock, a wall clock that the host sets (in
 * nanoseconds), random bytes and keys, and a stderr that is kept. There are no files, sockets, environment
 * variables or arguments: all other calls of the interface return an error. So a flaw in a parser of untrusted bytes
 * has nothing to read and nowhere to send it.
 * @see https://github.com/WebAssembly/WASI/blob/main/legacy/preview1/docs.md
 */
export function makeSandbox(module: WebAssembly.Module, wallClock = (): bigint => FIXED_TIME_NS): Sandbox {
  let memory: WebAssembly.Memory | undefined;
  let stderr = '';
  const view = (): DataView => {
    if (memory === undefined) throw new ProgramExit('the program ran before its memory was attached');
    return new DataView(memory.buffer);
  };
  const writeStderr = (text: string): void => {
    stderr = (stderr + text).slice(-STDERR_MAX_CHARACTERS);
  };
  const served = serve(view, writeStderr, wallClock);
  const functions: Record<string, WebAssembly.Function> = {};
  for (const { name } of WebAssembly.Module.imports(module)) functions[name] = served[name] ?? refusal(name);
  return {
    imports: { wasi_snapshot_preview1: functions, countersign: { rsa_key: rsaKeyInto(view) } },
    attach: (given) => {
      memory = given;
    },
    stderr: () => stderr,
  };
}

function refusal(name: string): WebAssembly.Function {
  return () => (name.startsWith('fd_') ? BAD_FILE : NOT_THERE);
}

type HostFunctions = Readonly<Record<string, WebAssembly.Function | undefined>>;

/** The WASI calls that Go's runtime needs. Arguments are addresses in the program's memory; `>>> 0` reads them as unsigned. */
function serve(
  view: () => DataView,
  writeStderr: (text: string) => void,
  wallClock: () => bigint,
): HostFunctions {
  const nothing: WebAssembly.Function = (count, size) => {
    view().setUint32(Number(count) >>> 0, 0, true);
    view().setUint32(Number(size) >>> 0, 0, true);
    return SUCCESS;
  };
  return {
    args_sizes_get: nothing,
    environ_sizes_get: nothing,
    args_get: () => SUCCESS,
    environ_get: () => SUCCESS,
    sched_yield: () => SUCCESS,
    // Returns at once with no events, so the program never sleeps.
    poll_oneoff: (_subscriptions, _events, _count, happened) => {
      view().setUint32(Number(happened) >>> 0, 0, true);
      return SUCCESS;
    },
    clock_time_get: (clock, _precision, result) => {
      const now = clock === MONOTONIC_CLOCK ? BigInt(Math.round(performance.now() * 1e6)) : wallClock();
      view().setBigUint64(Number(result) >>> 0, now, true);
      return SUCCESS;
    },
    // Seeds Go's hash maps, so that nobody can prepare colliding keys. No output depends on these bytes.
    random_get: (pointer, length) => {
      randomFillSync(new Uint8Array(view().buffer, Number(pointer) >>> 0, Number(length) >>> 0));
      return SUCCESS;
    },
    fd_write: (_file, vectors, count, written) =>
      writeVectors(view(), { vectors, count, written }, writeStderr),
    proc_exit: (code) => {
      throw new ProgramExit(`the program ended with code ${code}`);
    },
  };
}

const RSA_BITS: ReadonlySet<number> = new Set([2048, 4096]);

/** Writes a new RSA key in PEM for a template's `genCA`, which takes ten times as long in WebAssembly. Returns its length, or 0. */
function rsaKeyInto(view: () => DataView): WebAssembly.Function {
  return (bits, pointer, room) => {
    if (!RSA_BITS.has(Number(bits))) return 0;
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: Number(bits) });
    const pem = Buffer.from(privateKey.export({ type: 'pkcs1', format: 'pem' }));
    new Uint8Array(view().buffer, Number(pointer) >>> 0, Number(room) >>> 0).set(pem);
    return pem.length;
  };
}

interface WriteRequest {
  readonly vectors: WebAssembly.Value | undefined;
  readonly count: WebAssembly.Value | undefined;
  readonly written: WebAssembly.Value | undefined;
}

/** Collects the pieces of one write. Each has a pointer and a length, four bytes each. */
function writeVectors(view: DataView, request: WriteRequest, writeStderr: (text: string) => void): number {
  let total = 0;
  for (let index = 0; index < Number(request.count); index++) {
    const at = (Number(request.vectors) >>> 0) + index * 8;
    const bytes = new Uint8Array(view.buffer, view.getUint32(at, true), view.getUint32(at + 4, true));
    writeStderr(new TextDecoder().decode(bytes));
    total += bytes.length;
  }
  view.setUint32(Number(request.written) >>> 0, total, true);
  return SUCCESS;
}
