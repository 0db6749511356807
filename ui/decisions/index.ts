// SPDX-License-Identifier: Apache-2.0
// The section of the web UI about decisions. `decisionsSection` returns its routes: the list (list.ts, columns.ts), the page of one
// decision, and `/v1/decisions/{id}` (api.ts, messages.ts). Lists come from the index, a SQLite copy of the ledger's facts that checks no signatures.
// - allows.ts therefore verifies each allow in a list: `verifiedTable` returns the table that may be shown.
// - lookup.ts finds a record. `proverFor` opens a verifier, and `readAndVerify` reads one record with it. `isCaughtUp` waits briefly for
//   the index to reach the end of the ledger. `isCounted` says without waiting whether the index is close enough for counts.
// - status.ts says whether a record allows its change now. view.ts gathers the data of the page, with the messages of findings
//   (explainer.ts) and the titles of rules (rules.ts).
// - page.ts assembles the page from head.ts, next_steps.ts, findings.ts, notices.ts, people.ts, evidence.ts and proof.ts, which the page of
//   a change shares. downloads.ts has the files of a record.
export { verifiedTable } from './allows.ts';
export { evidenceSection } from './evidence.ts';
export { findingsOf, findingsSections, rulesSection } from './findings.ts';
export { verdictTextOf } from './head.ts';
export {
  findDecision,
  isCaughtUp,
  isCounted,
  isFreshId,
  proverFor,
  readAndVerify,
  type VerifiedDecision,
} from './lookup.ts';
export { nextStepsSection } from './next_steps.ts';
export { approversSection } from './people.ts';
export { proofSection } from './proof.ts';
export { decisionsSection } from './section.ts';
export {
  type DecisionView,
  decisionViewOf,
  type ExplainThread,
  openExplainThread,
  type RecordView,
  recordViewOf,
} from './view.ts';
