// SPDX-License-Identifier: Apache-2.0
// Writes the fixes that rules offer into the text of manifests.
//
// - `operation` reads the fix of a result, and `patch` applies its operations to JSON values (`values`).
// - `combine` joins the fixes of several findings, and refuses a fix that contradicts an earlier one (`refusal`).
// - `layout` finds the offsets of a document's values, and `aliases` refuses changes to values that a YAML alias shares.
// - `edits`, `flow` and `style` turn the difference of two values into edits of the text.
// - `source` does all of this for one file, and reads the new text again to verify it. `file` adds YAML inside a text, and empty files.
// - `slot` moves the fix of a rendered object to the resource, patch or values that it comes from.

export { type FixProposal, withFixes } from './combine.ts';
export { fixFile, textOf } from './file.ts';
export type { FixOperation } from './operation.ts';
export { proposalAt } from './slot.ts';
export { fixSource, type TextPart } from './source.ts';
export { valueAt } from './values.ts';
