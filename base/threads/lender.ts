// SPDX-License-Identifier: Apache-2.0
// Shares a fixed set of things, such as threads, among any number of callers.

/** Runs `use` as soon as a thing is free. Callers get their turn in the order of their calls. */
export type Lender<Thing> = <Result>(use: (thing: Thing) => Promise<Result>) => Promise<Result>;

/** Lends the thing that was returned last, so further things are used only while the others are busy. */
export function openLender<Thing extends object>(things: readonly Thing[]): Lender<Thing> {
  const free = things.toReversed();
  const waiting: ((thing: Thing) => void)[] = [];
  return async (use) => {
    const thing = free.pop() ?? (await new Promise<Thing>((resolve) => waiting.push(resolve)));
    try {
      return await use(thing);
    } finally {
      const next = waiting.shift();
      if (next === undefined) free.push(thing);
      else next(thing);
    }
  };
}
