// SPDX-License-Identifier: Apache-2.0
// Closes parts of a ledger, archives them, and removes records that need not be kept any more.
// - keeping.ts opens a ledger for this work.
// - close.ts moves old records from the ledger file to a part; archive.ts moves parts to an archive.
// - retain.ts removes records by rules; removal.ts has the signed notes that say so.
// - clock.ts keeps jumps of the clock from counting; deletion.ts deletes files that no part needs.
export { archiveParts } from './archive.ts';
export { type Closing, closeParts } from './close.ts';
export { adoptArchive, deleteLeftovers } from './deletion.ts';
export { type Keeping, openKeeping } from './keeping.ts';
export { type Removal, readRemoval } from './removal.ts';
export { type Hold, type Removed, type Retaining, type Retention, retainParts } from './retain.ts';
