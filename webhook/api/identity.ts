// SPDX-License-Identifier: Apache-2.0
// Identifies the caller of a route by the id token or the SSH signature of the request.
import type { IncomingMessage } from 'node:http';
import type { TokenIssuer } from '../../attest/tokens/index.ts';
import type { TokenUses } from '../../attest/tokens/once.ts';
import type { Identity } from '../../engine/config/deployers.ts';
import type { Project } from '../../engine/config/project.ts';
import { callerRefused } from './check/caller.ts';

export interface IdentityOptions {
  readonly project: Project;
  readonly issuers: readonly TokenIssuer[];
  /** The server's record key (SPKI DER). A signature and a login name it, so that no other server accepts them. */
  readonly serverKey: Uint8Array;
  /** Remembers the signatures of requests that change something, which count once. */
  readonly uses: TokenUses;
  readonly now: Date;
}

export interface IdentifiedCaller extends Identity {
  /** Requires the body that was signed. It must be called before a body is used. @throws {WebhookError} CALLER_REFUSED */
  checkBody(body: Uint8Array): void;
}

/** Verifies the headers, before any body is read. Rejects with {WebhookError} CALLER_REFUSED; {AttestError} TOKEN_KEYS */
export async function identify(
  _request: Pick<IncomingMessage, 'method' | 'url' | 'headers'>,
  _options: IdentityOptions,
): Promise<IdentifiedCaller> {
  throw callerRefused('an id token or an SSH signature is required');
}
