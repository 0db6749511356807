// SPDX-License-Identifier: Apache-2.0
// Signatures, trust and the ledger. This layer does not interpret statements and does not depend on policies.
// - sign/ makes signatures, verify/ checks them, and trust/ reads which signers and logs a verifier trusts.
// - ledger/ appends signed records to a transparency log in Sigstore's format (log/). timestamp/ proves when its checkpoints existed.
// - inputs/ stores the evaluated inputs next to the ledger.
// - tokens/ and jws.ts verify id tokens of CI jobs. login/ lets a person sign by logging in, and forge/ reads approvals from GitLab and
//   GitHub.
// - image/ verifies the attestations of container images, which oci/ fetches from registries.
// - clients.ts and packages.ts set up the optional clients of clouds.
// The index.ts of each folder explains its exports. `auditLedger` detects tampering, and `watchLedger` notices a replaced database.
// `storeLists` and `findList` handle the object lists of large records. ledger/publish/ sends checkpoints out and writes the tree as files.
export { AttestError } from './error.ts';
export {
  type InputItem,
  type InputStore,
  type InputWriter,
  openInputs,
  type StoredInputRow,
} from './inputs/index.ts';
export type { ArchiveTarget } from './ledger/archive/index.ts';
export { auditLedger, type LedgerAudit, type LedgerFault } from './ledger/audit/audit.ts';
export type { SigstoreBundle } from './ledger/bundle.ts';
export { watchLedger } from './ledger/files.ts';
export type { LedgerGrowth } from './ledger/growth.ts';
export { drainJournal } from './ledger/journal/index.ts';
export { type Ledger, openLedger } from './ledger/ledger.ts';
export { findList, storeLists } from './ledger/lists.ts';
export {
  adoptArchive,
  archiveParts,
  closeParts,
  deleteLeftovers,
  type MaintainedLedger,
  openForMaintenance,
  type Retention,
  type RetentionHold,
  retainParts,
} from './ledger/parts/index.ts';
export { readPublishUrl } from './ledger/publish/post.ts';
export { type CheckpointDestination, openPublisher } from './ledger/publish/publisher.ts';
export { writeTiles } from './ledger/publish/tiles.ts';
export {
  checkpointOf,
  firstChanged,
  type LedgerReader,
  type LedgerRow,
  openFileRows,
  openLedgerReader,
  type RowReader,
  type SignedCheckpoint,
} from './ledger/reading/index.ts';
export { openRecorder, type Recorder } from './ledger/recorder.ts';
export type {
  LedgerSearch,
  RecordTerms,
  SearchPage,
  SearchQuery,
  SearchTerm,
} from './ledger/search/index.ts';
export { drainSpool, openSpooledLedger, type SizedLedger } from './ledger/spool/index.ts';
export { readCheckpoint, readWitness, type TrustedRoot } from './log/index.ts';
export {
  type AttestedSubject,
  generateKeyPair,
  isKeyUri,
  makeStatement,
  openSigner,
  readSigner,
  refuseForRecords,
  type SignedBundle,
  type Signer,
  type SigningKey,
  signArtefact,
  signAttestation,
  signStatement,
  typeNamed,
  unlockKey,
} from './sign/index.ts';
export {
  keylessSigner,
  keySigner,
  NO_SIGSTORE,
  PUBLIC_MIRROR,
  parseTrust,
  readSigstoreTrust,
  readTrust,
  refreshTrust,
  type SignerPolicy,
  type SigstoreTrust,
  type Trust,
  type TrustedKey,
  type TufRepository,
} from './trust/index.ts';
export {
  type AttestationOptions,
  type AttestationVerdict,
  type RefusalCode,
  type VerifiedClaim,
  type VerifiedRecord,
  type VerifiedSigner,
  verifyAttestation,
  verifyEnvelope,
  verifyRecord,
} from './verify/index.ts';
