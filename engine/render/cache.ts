// SPDX-License-Identifier: Apache-2.0
// Caches the answers of the program `render` by the digest of the program and the whole request, in memory and on the disk. Nothing that
// is signed may use it, and neither may output that gets applied: a cached chart has the same "random" passwords again.
import { hash } from 'node:crypto';
import { type CacheFolder, openFileCache } from '../../base/files/cache.ts';
import { MIB } from '../../base/units.ts';
import { digestOfArtefact } from '../toolchain/artefact.ts';
import { lazily } from '../toolchain/reply.ts';
import { decodeResponse } from './program.ts';

/** Switches the cache on. */
export interface CacheSettings {
  /** Absent: answers are kept in memory only. */
  readonly folder?: CacheFolder | undefined;
}

/** The cached answers of one renderer. */
export interface AnswerCache {
  /**
   * Returns the known answer, or that of `run`. A rejection, such as a time-out, is never kept.
   * @param laterMs how long after the time of the check the request runs; each value gets random numbers of its own
   */
  answer(request: Uint8Array, laterMs: number, run: () => Promise<Uint8Array>): Promise<Uint8Array>;
  /** Shrinks the folder to its limit, if it has grown. */
  trim(): void;
}

const FORMAT = { extension: 'rendering', heading: 'countersign rendering cache 1\n' } as const;
const DISK_BYTES = 512 * MIB;
const MEMORY_BYTES = 128 * MIB;

/** Answers by their keys, the least recently used first. */
interface Memory {
  readonly answers: Map<string, Uint8Array>;
  bytes: number;
}

/** All renderers share one memory, because a command reads a folder once for each environment and each round of fetching. */
const OF_PROCESS: Memory = { answers: new Map(), bytes: 0 };

export function openAnswerCache(
  toolchain: string,
  { folder }: CacheSettings,
  memory = OF_PROCESS,
): AnswerCache {
  const program = lazily(() => digestOfArtefact(toolchain, 'render'));
  const disk = lazily(() => folder && openFileCache({ maxBytes: DISK_BYTES, ...folder }, FORMAT));
  let hasGrown = false;
  return {
    answer: async (request, laterMs, run) => {
      const key = `${program()} ${laterMs} ${hash('sha256', request)}`;
      const known = memory.answers.get(key) ?? disk()?.read([key]);
      if (known !== undefined) return remember(key, known, memory);
      const answer = await run();
      if (!isLasting(answer)) return answer;
      disk()?.write([key], answer);
      hasGrown = true;
      return remember(key, answer, memory);
    },
    trim: () => {
      if (hasGrown) disk()?.evict();
      hasGrown = false;
    },
  };
}

/** Random values are as good tomorrow as today, but a failure that they cause may pass. A template that read the clock may do anything. */
function isLasting(answer: Uint8Array): boolean {
  const { dependsOn, error } = decodeResponse(answer);
  return dependsOn === 'nothing' || (dependsOn === 'chance' && error === undefined);
}

function remember(key: string, answer: Uint8Array, memory: Memory): Uint8Array {
  const { answers } = memory;
  const forget = (old: string): void => {
    memory.bytes -= answers.get(old)?.length ?? 0;
    answers.delete(old);
  };
  forget(key);
  answers.set(key, answer);
  memory.bytes += answer.length;
  for (const old of answers.keys()) {
    if (memory.bytes <= MEMORY_BYTES) break;
    forget(old);
  }
  return answer;
}
