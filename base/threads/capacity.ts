// SPDX-License-Identifier: Apache-2.0
// Tells how many busy threads this machine or container can run at once.
import { availableParallelism, totalmem } from 'node:os';

/** The processors and the memory that the process may use. */
export interface Capacity {
  readonly cores: number;
  readonly memoryBytes: number;
}

/**
 * Node's count of cores follows the CPU quota of a container.
 * @param containerBytes the memory limit of the container; 0 if there is none
 */
export const capacityWithin = (containerBytes = 0): Capacity => ({
  cores: availableParallelism(),
  memoryBytes: Math.min(containerBytes || Infinity, totalmem()),
});

/** One thread for each core, as far as each can have `bytesEach` and the main thread as much again. At least 1. */
export const threadsThatFit = (bytesEach: number, { cores, memoryBytes }: Capacity): number =>
  Math.max(1, Math.min(cores, Math.floor(memoryBytes / bytesEach) - 1));
