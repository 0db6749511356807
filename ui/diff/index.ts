// SPDX-License-Identifier: Apache-2.0
// Compares a change with the previous release, for the web UI. Lines are shown only for objects that match the digests in the record.
// - diff.ts finds both records, compare.ts compares them, and contents.ts supplies the lines. admission.ts handles a single admission.
// - part.ts renders a diff, and view.ts paginates it. thread.ts runs slow reads in a worker thread.
// `diffOfDecision` takes one check. `diffSummary` words the counts, and `diffViewIn` reads the query parameters.
export { admissionDiffOf, admissionDiffPart } from './admission.ts';
export { diffOfDecision } from './diff.ts';
export { diffPart, diffSummary, objectLabel } from './part.ts';
export { openReadingThread, type ReadingThread } from './thread.ts';
export { diffViewIn } from './view.ts';
