// SPDX-License-Identifier: Apache-2.0
// Checks sets of objects for CI jobs: `POST /v1/check?environment=NAME`. This is `check --record` with the server's own Project, policies,
// key and ledger, so that the checked job can neither weaken the rules nor sign the result. `cli/check/server` is the client.
//
// A request passes through these files:
// - endpoint.ts checks the headers, reads the body, marks the token as used, records the result and responds.
// - caller.ts verifies the id token against the issuers of the server's Project.
// - thread.ts passes one set at a time to checking_worker.ts and enforces the deadline. A set may take seconds, and admissions must not
//   wait for it.
// - checking.ts parses the body (request.ts) and its objects, verifies attestations, evaluates and creates the statement.
// - promotion.ts gathers the soaks and metrics of the set's images, if the environment has `promotion`.
// - service.ts appends the statement to the ledger. settings.ts builds the settings for all of this from the Project.
//
// The environment is in the URL and the token in a header, so that the caller is verified before a body of up to 32 MiB is read.
// The caller states the digest of its set. If the server reads different objects, nothing is signed.
// A token counts as used as soon as the request is complete, whatever the result. Another check requires another token.
export { type CheckService, openCheckEndpoint } from './endpoint.ts';
export { openCheckThread } from './thread.ts';
