// SPDX-License-Identifier: Apache-2.0
// The index behind all lists and counts of the web UI: a SQLite file beside the ledger, which follows the ledger and may be deleted.
// - columns.ts and owners.ts read a statement. store.ts and stored.ts write it to the tables of file.ts.
// - lists.ts and counts.ts run queries, with conditions.ts and query_plans.ts. follow.ts keeps the file up to date, and open.ts schedules
//   it.
// - milestones.ts keeps the verified facts that the figures about delivery are computed from.
// - days.ts numbers days in UTC, for counts. environments.ts lists the environments that a visitor may see.
// `waiverKey` and `exemptionKey` are the keys under which uses are indexed. `field` makes an object of one field, or an empty one.
export { exemptionKey, field, indexedRecordOf, waiverKey } from './columns.ts';
export { dateOf, dayOf, mondayOf } from './days.ts';
export { visibleEnvironments } from './environments.ts';
export { openRecordIndex } from './open.ts';
