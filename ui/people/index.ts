// SPDX-License-Identifier: Apache-2.0
// The signed statements of people, as the pages need them. The engine does all verifying and counting.
// - people.ts caches the statements and notices changes. files.ts reads them.
// - state.ts counts the approvals of a change, and lines.ts shows them. exceptions.ts lists waivers, exemptions and break-glass.
export { type Exception, type Exceptions, exceptionsOf } from './exceptions.ts';
export { publishedFile } from './files.ts';
export { approvalLines, waitsFor } from './lines.ts';
export { openPeople } from './people.ts';
export { forgeText, recordedApprovals } from './state.ts';
export { accessOf, type SourceStore, storesOf } from './stores.ts';
export { type WaiverRequest, waiverRequests, waiversWaitingFor } from './waivers.ts';
