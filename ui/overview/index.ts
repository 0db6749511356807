// SPDX-License-Identifier: Apache-2.0
// The overview of the web UI: problems that need attention, the environments side by side, trends, exceptions and health.
// - summary/ computes one plain value for a visitor. `/v1/reports/summary` and `countersign status` return that value.
// - figures/ computes the figures about delivery by team and week, from the verified milestones in the index.
// - tables/ turns the values into tables, which pages/ shows and which are also the CSV files.
// `overviewSection` returns the routes, `openOverviews` provides the summaries, and `historyOf` the state at an earlier time.
// `driftIn` gives the drift alone, and needs `truncationOf`, which says whether the ledger has lost records.
export { overviewSection } from './section.ts';
export { driftIn } from './summary/drift.ts';
export { truncationOf } from './summary/health.ts';
export { historyOf } from './summary/history.ts';
export { openOverviews } from './summary/summaries.ts';
