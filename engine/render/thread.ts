// SPDX-License-Identifier: Apache-2.0
// Runs Helm and Kustomize in a pool of worker threads with a deadline and a memory limit, so that a template can neither block nor crash
// the process.

import { type Capacity, capacityWithin, threadsThatFit } from '../../base/threads/capacity.ts';
import { openLender } from '../../base/threads/lender.ts';
import { workerFile } from '../../base/threads/worker.ts';
import { MIB } from '../../base/units.ts';
import { EngineError } from '../error.ts';
import { openProgramThread, type ProgramFailure, type ProgramThread } from '../toolchain/thread.ts';
import { type CacheSettings, openAnswerCache } from './cache.ts';
import type { WorkerRequest } from './render_worker.ts';

/** The time and memory that one rendering may use. */
interface RenderLimits {
  readonly deadlineMs: number;
  readonly maxMemoryBytes: number;
}

/** The settings of a pool. */
export interface PoolOptions {
  /** The folder with the built programs. */
  readonly toolchain: string;
  /** The current time, as templates see it. */
  readonly now: Date;
  /** Absent: nothing is cached. It must be absent for whatever is signed or applied. */
  readonly cache?: CacheSettings | undefined;
  readonly limits?: Partial<RenderLimits>;
  /** The cores and the memory for all threads. Absent: those of the machine. */
  readonly capacity?: Capacity;
}

/** The access of one rendering to the pool. Its requests share one deadline, which counts only the time in which they run. */
export interface RenderThread {
  /** Runs a further rendering of the same source, after the first one has ended. */
  readonly later: RenderPool['run'];
  /**
   * @param time the time that templates see
   * @throws {EngineError} TOOLCHAIN_FAILED | TOOLCHAIN_DIGEST | RENDER_DEADLINE | RENDER_LIMIT; other renderings go on
   */
  send(request: Uint8Array, time: Date): Promise<Uint8Array>;
}

/** The threads that run the program `render`. A thread starts when a request finds all others busy. */
export interface RenderPool {
  /**
   * Runs a rendering when it is its turn. Only a few run at once, so those that wait have not read their files yet. A rendering must not
   * wait for another call of `run`.
   */
  run<Result>(rendering: (thread: RenderThread) => Promise<Result>): Promise<Result>;
  /** Ends the threads, and fails the renderings that run or wait. A later rendering starts threads again. */
  close(): Promise<void>;
}

type Program = ProgramThread<WorkerRequest | 'start'>;

const LIMITS: RenderLimits = { deadlineMs: 60_000, maxMemoryBytes: 1024 * MIB };
/** Compiling the program takes a second, or much longer on a busy machine. */
const START_MS = 300_000;
/** While a thread runs one rendering, the main thread prepares the next. */
const RENDERINGS_A_THREAD = 2;
const NS_PER_MS = 1_000_000n;

/** Creates the pool. No thread starts before the first request. */
export function openRenderPool(options: PoolOptions): RenderPool {
  const limits = { ...LIMITS, ...options.limits };
  const count = threadsThatFit(limits.maxMemoryBytes, options.capacity ?? capacityWithin());
  const programs = Array.from({ length: count }, () => openProgram(options.toolchain, limits));
  const withProgram = openLender(programs);
  const inTurn = openLender(Array.from({ length: count * RENDERINGS_A_THREAD }, () => ({})));
  const passed = (): EngineError => deadlinePassed(limits);
  const cache = options.cache && openAnswerCache(options.toolchain, options.cache);
  let closings = 0;
  let firstStart: Promise<unknown> | undefined;

  /** The first thread compiles the program, and the others wait for its module. */
  async function start(program: Program, refuseClosed: () => void): Promise<void> {
    if (firstStart !== undefined) await firstStart;
    refuseClosed();
    const started = program.send('start', { leftMs: START_MS, passed });
    firstStart ??= started.catch(() => undefined);
    await started;
  }

  function openRendering(refuseClosed: () => void): RenderThread {
    let leftMs = limits.deadlineMs;
    const execute = (request: Uint8Array, time: Date): Promise<Uint8Array> =>
      withProgram(async (program) => {
        // The start of the program does not count towards the deadline of the template.
        if (!program.isRunning()) await start(program, refuseClosed);
        refuseClosed();
        const startMs = performance.now();
        const wallClock = BigInt(time.getTime()) * NS_PER_MS;
        const response = await program.send({ request, wallClock }, { leftMs, passed });
        leftMs = Math.max(0, leftMs - (performance.now() - startMs));
        return response;
      });
    return {
      later: run,
      send: (request, time) =>
        cache?.answer(request, time.getTime() - options.now.getTime(), () => execute(request, time)) ??
        execute(request, time),
    };
  }

  const run: RenderPool['run'] = (rendering) => {
    const calledAfter = closings;
    const refuseClosed = (): void => {
      if (calledAfter !== closings) throw new EngineError('TOOLCHAIN_FAILED', 'rendering was stopped');
    };
    return inTurn(async () => {
      refuseClosed();
      return rendering(openRendering(refuseClosed));
    });
  };

  return {
    run,
    close: async () => {
      closings++;
      await Promise.all(programs.map((program) => program.close()));
      cache?.trim();
    },
  };
}

const openProgram = (directory: string, limits: RenderLimits): Program =>
  openProgramThread({
    name: 'render',
    file: workerFile('render_worker.ts', import.meta.url),
    directory,
    // Threads with the same key share the compiled program, which has the memory limit built in.
    shared: `render of ${limits.maxMemoryBytes}`,
    data: { maxMemoryBytes: limits.maxMemoryBytes },
    failed: (failure) => failed(failure, limits),
  });

/** Go's messages when its memory, the address space of its heap, or its stack is exhausted. */
const EXHAUSTED = /out of memory|cannot allocate memory|stack overflow|exceeds \d+-byte limit/;

function failed(failure: ProgramFailure, limits: RenderLimits): EngineError {
  if (!EXHAUSTED.test(failure.message)) return new EngineError(failure.code, failure.message, failure);
  const mib = Math.round(limits.maxMemoryBytes / 1024 / 1024);
  return new EngineError('RENDER_LIMIT', `rendering needs more memory than ${mib} MiB`, {
    hint: 'a template produces too much: check for a range over a large number, or a template that includes itself',
  });
}

function deadlinePassed({ deadlineMs }: RenderLimits): EngineError {
  return new EngineError('RENDER_DEADLINE', `rendering did not finish within ${deadlineMs} ms`, {
    hint: 'a template runs for too long: check for a range over a large number, or nested loops',
  });
}
