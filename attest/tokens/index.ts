// SPDX-License-Identifier: Apache-2.0
// Verifies OIDC id tokens of CI jobs and people (token.ts).
// - compact.ts parses a token. keyring.ts provides the issuer's keys (keys.ts) from a file or a URL. refusal.ts has the reasons to refuse.
// - job_facts.ts gives GitLab's and GitHub's claims the same form.
// - once.ts accepts each token once; uses.ts records used tokens on disk (use_store.ts, uses_worker.ts).
// `fetchJwks` downloads an issuer's key set, and `mergeJwks` adds its signing keys to a stored set.
export { fetchedKeyring, fetchJwks, fixedKeyring, KEYRING_TIMES, type Keyring } from './keyring.ts';
export { mergeJwks } from './keys.ts';
export { type TokenUses, useOnce } from './once.ts';
export { type TokenIssuer, type VerifiedToken, verifyToken } from './token.ts';
