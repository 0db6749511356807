// SPDX-License-Identifier: Apache-2.0
// Opens the OIDC issuers that the Project trusts. Their id tokens identify the CI job or person that calls the server or requests a check.
import {
  fetchedKeyring,
  fetchJwks,
  KEYRING_TIMES,
  type Keyring,
  type TokenIssuer,
} from '../../attest/tokens/index.ts';
import type { Project, ProjectIssuer } from '../../engine/config/project.ts';
import { addressOfServer, serversOf } from '../../engine/config/server.ts';
import { publishedKeyring, storedKeyring } from './login.ts';

/**
 * Returns each issuer with its public keys, from a file, a URL or its OpenID configuration.
 * @throws {AttestError} TOKEN_KEYS @throws {EngineError} INPUT_UNREADABLE
 */
export const issuersOf = ({
  issuers = [],
  login,
  server = [],
}: Pick<Project, 'issuers' | 'login' | 'server'>): readonly TokenIssuer[] =>
  issuers.map((stated) => {
    const { name, issuer, audience, kind } = stated;
    // A statement that was signed by login contains an id token. Its readers must not be able to use that token to pose as the signer.
    const refusesSignatures = name === login?.issuer;
    const keyring = stated.jwks
      ? keyringOf(stated.jwks)
      : publishedKeyring({ issuers, ...(login && { login }) }, stated);
    const addresses = serversOf({ server }).map(addressOfServer);
    return { name, issuer, audience, addresses, kind, keyring, refusesSignatures };
  });

function keyringOf(jwks: NonNullable<ProjectIssuer['jwks']>): Keyring {
  if ('file' in jwks) return storedKeyring(jwks.file);
  const url = new URL(jwks.url);
  const privateHosts = jwks.private === true ? [url.hostname.replace(/^\[|\]$/g, '')] : [];
  return fetchedKeyring(() => fetchJwks(url, { plainHttp: false, privateHosts }), KEYRING_TIMES);
}
