// SPDX-License-Identifier: Apache-2.0
// Tunes V8 while it compiles one of the large Go programs, so that a short run does not wait for validation and optimisation.
import { setFlagsFromString } from 'node:v8';

/** V8's default budget: how much a function of a module runs before it is compiled again with optimisation. */
export const USUAL_BUDGET = 13_000_000;
const BUDGET = 2_000_000_000;

/**
 * Runs `make`, which compiles a module, with two settings of V8:
 * - Functions are validated when they first run, not all at the start. The digest of the program was checked before.
 * - The module is never optimised. A start and one compilation end long before that pays off, and on a single core it would take half of
 *   the time. With a lower `budget`, its busiest functions are.
 *
 * A module keeps the budget that it was created with, so the modules of policies, which run a million times, are still optimised.
 */
export function withoutOptimization<T>(make: () => T, budget = BUDGET): T {
  setFlagsFromString(`--wasm-tiering-budget=${budget}`);
  setFlagsFromString('--wasm-lazy-validation');
  try {
    return make();
  } finally {
    setFlagsFromString(`--wasm-tiering-budget=${USUAL_BUDGET}`);
    setFlagsFromString('--no-wasm-lazy-validation');
  }
}
