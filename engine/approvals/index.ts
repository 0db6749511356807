// SPDX-License-Identifier: Apache-2.0
// The statements that people sign: approvals, rejections, waivers, revocations, break-glass, release locks, rollbacks and reinstatements.
//
// Reading them (loaded only if a Project has people):
// - statement.ts writes and reads the formats. unverified.ts looks into a file, and signed.ts verifies its signature.
// - gather.ts finds the statements that are in force in an environment. imported.ts checks approvals from GitLab and GitHub.
// - orders.ts reads rollbacks and reinstatements, and revoked_sets.ts revoked sets. reviews.ts lists the reviews after a break-glass.
// - signatories.ts lists the people who can sign. signers.ts compares a signer with a rule, and with other signers.
//
// Applying them to an evaluation, as plain values:
// - apply.ts combines approval.ts, rejection.ts, waiver.ts, break_glass.ts and lock.ts.
//   - approval.ts counts approvals by person, and says why one is excluded. rejection.ts finds and words the rejections of a set.
//   - roles.ts gives each person one role. lifts.ts finds the roles that lift a promotion or a freeze.
//   - outline.ts explains why an approval and a check have different sets although their objects are the same.
//   - waiver.ts says which findings a waiver excuses, and how long it may last for each severity.
//   - break_glass.ts finds the emergency override in force. lock.ts checks images against release locks.
// An order is a rollback or a reinstatement: it tells the webhook to admit an earlier set again. `scopeDigest` and `environmentDigest` are
// the subjects that a waiver and a break-glass sign. `OPERATING_USES` are the key uses that may revoke a set or roll back to one.

export type { StatementsInForce } from './apply.ts';
export {
  APPROVAL_RULE,
  type Approval,
  type ApprovalRequirement,
  type ChangeOrigin,
  countApprovals,
  EXCLUSION_PHRASES,
  exclusionsOf,
  isApprovalRule,
} from './approval.ts';
export { activeBreakGlass, environmentDigest, namesUsers, onlyForText } from './break_glass.ts';
export { type GatheredStatements, gather } from './gather.ts';
export { authorsOf, forgeChangeId, type ImportOrigin } from './imported.ts';
export { canLiftFreezes, requiredRules } from './lifts.ts';
export { imageName, type LockEntry, lockFindings, type ReleaseLock } from './lock.ts';
export { missingSignatures, ordersIn, REINSTATE_MOST_MS, reinstateRules, signersOf } from './orders.ts';
export {
  REJECTED_RULE,
  type Rejection,
  rejectedText,
  rejectionRemedy,
  rejectionsOfRecord,
  roleFault,
} from './rejection.ts';
export { type Review, reviewsOf } from './reviews.ts';
export { revokedSets, setRevocationRefusal } from './revoked_sets.ts';
export {
  areEnough,
  membersOf,
  namesAmong,
  type Signatory,
  type SignerConditions,
  signatoriesOf,
} from './signatories.ts';
export {
  type AnySignedStatement,
  type FileProof,
  importRevocationsOf,
  isSigned,
  readSigned,
  revocationsOf,
  type SignedOf,
  type StatementFile,
} from './signed.ts';
export { isSignerAmong } from './signers.ts';
export {
  type Predicates,
  predicateTypeOfKind,
  type StatementKind,
  statementBytes,
  statementId,
} from './statement.ts';
export { keyUsesById, OPERATING_USES, verifiedAt } from './unverified.ts';
export {
  isWaivable,
  lengthFault,
  mostDays,
  scopeDigest,
  tooLongFor,
  tooLongWaivers,
  type Waiver,
  waiverCovers,
} from './waiver.ts';
