// SPDX-License-Identifier: Apache-2.0
// Computes the changes that the web UI shows. A change is one set of objects in one environment, from its first check to its end.
// - checks.ts reads checks from the ledger and from change bundles (published.ts). history.ts finds the checks of a set or application.
// - stage.ts decides the stage: by the webhook's timelines (timelines.ts, delivered.ts), or else by admissions (admitted.ts).
// - change.ts, steps.ts and names.ts assemble a change. list.ts, current.ts and stalled.ts find changes, and open.ts offers them.
// - reports.ts reads how much of a set was applied. drift.ts and gaps.ts find drift and coverage gaps, and earlier.ts an earlier state.
// - view.ts caches the results until a source changes, and settled.ts caches most of them beyond that.
// - context.ts says whether the ledger's index is complete, despite its `USUAL_LAG`. Pages always wait for a `SMALL_LEDGER`.
// - parts.ts renders a stage, and `wayPart` all steps in one line. The `…Text` functions of names.ts shorten names for display.
// `isBlocked` says whether a change goes no further until somebody acts. lru_cache.ts is a cache of limited size.

export { isIndexComplete, SMALL_LEDGER, USUAL_LAG } from './context.ts';
export { followKeys, type TrustedRecordKeys } from './keys.ts';
export { openLruCache } from './lru_cache.ts';
export { imageText, objectText, requesterText } from './names.ts';
export { openChanges } from './open.ts';
export { STAGES, stageMark, stageText, wayPart } from './parts.ts';
export { reportOf } from './reports.ts';
export { isBlocked } from './stalled.ts';
