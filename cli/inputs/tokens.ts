// SPDX-License-Identifier: Apache-2.0
// Reads and verifies the OIDC id tokens of `check --id-token`, which prove the identity of a CI job. Loaded only if one is given.

import { AttestError } from '../../attest/error.ts';
import { verifyToken } from '../../attest/tokens/index.ts';
import { oidcOf } from '../../engine/config/oidc.ts';
import type { Project } from '../../engine/config/project.ts';
import type { Change } from '../../engine/index.ts';
import { issuersOf } from '../../project/people/issuers.ts';
import { UsageError } from '../exit.ts';
import { readToken } from '../flags/token.ts';
import type { Io } from '../io.ts';

/**
 * Verifies the named tokens against the issuers that the Project trusts. A refused token is an error, because the check cannot be
 * evaluated without it.
 * @throws {AttestError} TOKEN_UNREADABLE | TOKEN_KEYS | TOKEN_REFUSED
 * @throws {UsageError} if the Project trusts no issuers
 */
export async function readTokens(
  names: readonly string[],
  project: Project | undefined,
  io: Io,
): Promise<Required<Pick<Change, 'oidc'>>> {
  const trusted = issuersOf(project ?? {});
  if (trusted.length === 0)
    throw new UsageError(
      '--id-token needs a Project that trusts an issuer',
      'declare the issuer in the Project under "issuers", with its audience and keys; see docs/operate/server.md#prove-which-job-asks',
    );
  const oidc = [];
  for (const name of new Set(names)) {
    const verdict = await verifyToken(readToken(name, io), trusted, io.now());
    if (!verdict.ok)
      throw new AttestError('TOKEN_REFUSED', `token ${JSON.stringify(name)} is refused: ${verdict.reason}`, {
        hint: '"issuers" in the Project states which issuers, audiences and keys are trusted',
      });
    oidc.push(oidcOf(verdict.token));
  }
  return { oidc };
}
