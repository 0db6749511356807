// SPDX-License-Identifier: Apache-2.0
// The signed statements of people, as the web UI needs them. The engine does all verifying and counting.
// - people.ts caches the statements and notices changes. files.ts reads them, also from the record sources of stores.ts.
// - state.ts and origin.ts count the approvals of a change, and lines.ts shows them. held.ts says which soaks and freezes hold it back.
// - waivers.ts lists the requested waivers. exceptions.ts lists the open waivers, exemptions and break-glass statements.
// `waitsFor` says whether a change lacks an approval that a visitor can give, and `recordedApprovals` lists those that a record counted.
// `forgeText` names an imported approval's origin, and `anyOf` writes "a, b or c". `accessOf` gives the access to registries.
export { type Exception, exceptionsOf } from './exceptions.ts';
export { publishedFile } from './files.ts';
export { type Hold, holdOf } from './held.ts';
export { anyOf, approvalLines, offerText, waitsFor } from './lines.ts';
export { openPeople } from './people.ts';
export { forgeText, recordedApprovals } from './state.ts';
export { accessOf, storesOf } from './stores.ts';
export { type WaiverRequest, waiverRequests, waiversWaitingFor } from './waivers.ts';
