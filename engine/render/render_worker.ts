// SPDX-License-Identifier: Apache-2.0
// The worker thread that runs Helm and Kustomize: the Go program `render`, in WebAssembly. A template may loop for ever, and Go on wasip1
// cannot interrupt itself with a timer, so the main thread must be able to stop it.
import { parentPort, workerData } from 'node:worker_threads';
import { readArtefact } from '../toolchain/artefact.ts';
import { openProgram } from '../toolchain/program.ts';
import { withoutOptimization } from '../toolchain/rego/tiering.ts';
import { lazily, moduleAttacher, replyOf, type WorkerReply } from '../toolchain/reply.ts';
import { limitMemory } from './memory.ts';

export interface WorkerData {
  readonly directory: string;
  readonly maxMemoryBytes: number;
  /** The compiled program, if an earlier thread with the same memory limit compiled it. */
  readonly module: WebAssembly.Module | undefined;
}

/** A request, and the time that the program sees while it runs, in nanoseconds since 1970. */
export interface WorkerRequest {
  readonly request: Uint8Array;
  readonly wallClock: bigint;
}

/** One small chart ends before much is optimised, and many charts then take a third less time. */
const TIERING_BUDGET = 200_000_000;

const { directory, maxMemoryBytes, module: given }: WorkerData = workerData;
let wallClock = 0n;
const compiled = lazily(
  () =>
    given ??
    withoutOptimization(
      () => new WebAssembly.Module(limitMemory(readArtefact(directory, 'render'), maxMemoryBytes)),
      TIERING_BUDGET,
    ),
);
const program = lazily(() => openProgram(compiled(), 'render', () => wallClock));
/** Adds the compiled module to a reply, so that a later thread need not compile it again. */
const attachModule = moduleAttacher(compiled, given !== undefined);

parentPort?.on('message', (message: WorkerRequest | 'start') =>
  parentPort?.postMessage(attachModule(reply(message))),
);

/** An empty request (`{}`), which only starts the program. */
const NOTHING = Uint8Array.of(2, 0, 0, 0, 0x7b, 0x7d);

function reply(message: WorkerRequest | 'start'): WorkerReply {
  return replyOf(() => {
    if (message === 'start') return program().call(NOTHING);
    wallClock = message.wallClock;
    return program().call(message.request);
  });
}
