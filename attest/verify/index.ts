// SPDX-License-Identifier: Apache-2.0
// Verifies signatures offline. Each entry point returns a verdict, with a code from refusal.ts if it refuses.
// - record.ts verifies our records: shape (shape.ts), trusted key (signer.ts), signature and proofs (sigstore.ts), log entry (entry.ts) and
//   Statement (statement.ts).
// - attestation.ts verifies Sigstore bundles of other signers, with options.ts and the steps in bundle/.
// - envelope.ts verifies a DSSE envelope without a log, also one that an SSH key signed.

export { type AttestationVerdict, type VerifiedClaim, verifyAttestation } from './attestation.ts';
export type { VerifiedSigner } from './bundle/signer.ts';
export { verifyEnvelope } from './envelope.ts';
export type { AttestationOptions } from './options.ts';
export { type VerifiedRecord, verifyRecord } from './record.ts';
export type { RefusalCode } from './refusal.ts';
