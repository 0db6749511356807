// SPDX-License-Identifier: Apache-2.0
// A change bundle carries an approved change from the pipeline to the webhook: the signed record of a check, the checked objects, and the
// statements that people signed.
// - files.ts writes and reads the format. behind.ts selects the signed statements that a record rests on.
// - verify.ts turns a change bundle into an approved set (set.ts), with these checks:
//   - record.ts: signature, verdict and scope
//   - in_force.ts: the settings and the policies. stale.ts tells whether the server or the record is out of date
//   - backing.ts and people.ts: approvals, waivers and break-glass
//   - promotion.ts: the soaks in earlier environments, and the metrics
//   - revoked.ts: revocations and rejections
// `claimedRecord` and `claimedStatement` read a record without verifying it. The `…_FILE` and `…_FOLDER` constants are paths in a bundle.
export { type RestsOn, restsOnDecision, statementsBehind } from './behind.ts';
export {
  CHANGE_LIMITS,
  type ChangeFiles,
  changeFilesOf,
  isChangePath,
  LISTING_FILE,
  OBJECTS_FILE,
  RECORD_FILE,
  STATEMENTS_FOLDER,
} from './files.ts';
export { claimedRecord, claimedStatement } from './record.ts';
export type { ApprovedSet, Refusal } from './set.ts';
