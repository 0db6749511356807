// SPDX-License-Identifier: Apache-2.0
// Runs independent steps so that one that fails hides no other. Each step also asks for its remotes, so one download gets them all.
import { EngineError } from '../../../error.ts';

/** The results of the steps that worked, and the errors of the others. */
export interface Outcomes<T> {
  readonly results: readonly T[];
  readonly refusals: readonly EngineError[];
}

export function eachOf<Item, T>(items: readonly Item[], run: (item: Item) => readonly T[]): Outcomes<T> {
  const results: T[] = [];
  const refusals: EngineError[] = [];
  for (const item of items)
    try {
      results.push(...run(item));
    } catch (error) {
      refusals.push(refusalIn(error));
    }
  return { results, refusals };
}

/** Returns an error about the input. Rethrows any other. */
export function refusalIn(error: unknown): EngineError {
  if (error instanceof EngineError && /^(?:RENDER|INPUT)_/.test(error.code)) return error;
  throw error;
}

/** The results if all steps worked. Otherwise throws an error; a remote that is only not fetched comes last, since it may be tolerated. */
export function allOf<T>({ results, refusals }: Outcomes<T>): readonly T[] {
  const worst = refusals.find(({ code }) => code !== 'RENDER_REMOTE') ?? refusals[0];
  if (worst !== undefined) throw worst;
  return results;
}

/** Like {@link eachOf}, for steps that are already running. The order of the results is that of the steps. */
export const settled = async <T>(steps: readonly Promise<readonly T[]>[]): Promise<Outcomes<T>> =>
  eachOf(await Promise.allSettled(steps), (step) => {
    if (step.status === 'rejected') throw step.reason;
    return step.value;
  });
