// SPDX-License-Identifier: Apache-2.0
// At its own limit, V8 sometimes aborts the whole process instead of the thread. So that limit is set higher, and the thread is measured.
import type { Worker } from 'node:worker_threads';

/** The distance between the limit that is measured and V8's own. */
export const SPARE_MIB = 256;
const MIB = 1024 * 1024;
const MEASURE_EVERY_MS = 50;

/** Calls `onFull` when the objects and buffers of a thread exceed the limit. The watch ends with the thread. */
export function watchMemory(worker: Worker, limitMib: number, onFull: () => void): void {
  const measuring = setInterval(async () => {
    // A thread that has not started yet, or has ended, cannot be measured.
    const heap = await worker.getHeapStatistics().catch(() => undefined);
    if (heap !== undefined && heap.used_heap_size + heap.external_memory > limitMib * MIB) onFull();
  }, MEASURE_EVERY_MS);
  worker.once('exit', () => clearInterval(measuring));
}
