// SPDX-License-Identifier: Apache-2.0
// Counts decisions of one kind, and names only the first few, so that the memory does not grow with the ledger.

/** A decision, with its number in the ledger. */
export interface Case {
  readonly id: string;
  readonly entry: number;
  /** RFC 3339. */
  readonly time: string;
  /** The name of its application, or else the id of its first object. */
  readonly subject?: string | undefined;
}

/** A number of decisions, and the first of them with different ids. */
export interface Cases {
  readonly count: number;
  readonly first: readonly Case[];
}

export const MOST_CASES = 5;
export const NO_CASES: Cases = { count: 0, first: [] };

export const withCase = ({ count, first }: Cases, one: Case): Cases => ({
  count: count + 1,
  first: first.length === MOST_CASES || first.some(({ id }) => id === one.id) ? first : [...first, one],
});

/** Joins cases that share no decision. */
export const joinedCases = (all: readonly Cases[]): Cases => ({
  count: all.reduce((sum, { count }) => sum + count, 0),
  first: all.flatMap(({ first }) => first).sort((a, b) => a.entry - b.entry),
});
