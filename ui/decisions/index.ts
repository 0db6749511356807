// SPDX-License-Identifier: Apache-2.0
// The list of decisions, the page of one decision, and `/v1/decisions/{id}`.
// - lookup.ts finds and verifies a record, and status.ts says whether it allows its change now. Page and API both use these two.
// - page.ts assembles the page from head.ts, way.ts, findings.ts, people.ts, evidence.ts and proof.ts. downloads.ts has its files.
export { verifiedTable } from './allows.ts';
export { decisionsTable } from './columns.ts';
export { isCaughtUp, isCounted, provedOf, proverFor } from './lookup.ts';
export { decisionsSection } from './section.ts';
