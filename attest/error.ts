// SPDX-License-Identifier: Apache-2.0
// The error class of attest/, and its codes. docs/reference/errors.md explains each code.

import { CodedError, type Failure, plainFailure } from '../base/error.ts';
import type { ErrorPacking } from '../base/threads/thread.ts';

/** The reasons why signing, verifying or using the ledger can fail. An invalid signature is a verdict, not an error. */
export type AttestErrorCode =
  | 'KEY_UNREADABLE'
  | 'KEY_KIND'
  | 'KEY_MISMATCH'
  | 'KEY_PASSWORD'
  | 'IDENTITY_TOKEN'
  | 'SIGSTORE_REFUSED'
  | 'SIGSTORE_UNAVAILABLE'
  | 'KMS_URI'
  | 'KMS_PACKAGE'
  | 'KMS_REFUSED'
  | 'KMS_UNAVAILABLE'
  | 'PREDICATE_SHAPE'
  | 'LEDGER_UNAVAILABLE'
  | 'LEDGER_CORRUPT'
  | 'LEDGER_FULL'
  | 'ARCHIVE_PACKAGE'
  | 'ARCHIVE_UNAVAILABLE'
  | 'ARCHIVE_CONTENT'
  | 'ARCHIVE_SHARED'
  | 'RETENTION_CLOCK'
  | 'INPUTS_UNAVAILABLE'
  | 'INPUTS_CORRUPT'
  | 'CHECKPOINT_SHAPE'
  | 'CHECKPOINT_UNPUBLISHED'
  | 'RECORD_UNWRITABLE'
  | 'RECORD_UNKNOWN'
  | 'TRUST_UNREADABLE'
  | 'TRUST_SHAPE'
  | 'TOKEN_UNREADABLE'
  | 'TOKEN_KEYS'
  | 'TOKEN_REFUSED'
  | 'TOKENS_UNAVAILABLE'
  | 'SERVER_UNAVAILABLE'
  | 'SERVER_REFUSED'
  | 'SERVER_ANSWER'
  | 'LOGIN_UNAVAILABLE'
  | 'LOGIN_REFUSED'
  | 'TRUST_EXPIRED'
  | 'TRUST_UNAVAILABLE'
  | 'BUNDLE_SHAPE'
  | 'REFERENCE_SHAPE'
  | 'REGISTRY_ADDRESS'
  | 'REGISTRY_UNAVAILABLE'
  | 'REGISTRY_REFUSED'
  | 'REGISTRY_CONTENT'
  | 'PROMETHEUS_UNAVAILABLE'
  | 'PROMETHEUS_ANSWER'
  | 'FORGE_UNAVAILABLE'
  | 'FORGE_REFUSED';

/** Signing, verifying or using the ledger failed, so there is no verdict. */
export class AttestError extends CodedError<AttestErrorCode> {
  override name = 'AttestError';
}

/** Carries an AttestError between threads. Any other error ends the thread. */
export const ATTEST_ERRORS: ErrorPacking<Failure<AttestErrorCode>> = {
  pack: (error) => (error instanceof AttestError ? plainFailure(error) : undefined),
  unpack: (packed) => new AttestError(packed.code, packed.message, packed),
};
