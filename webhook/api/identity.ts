// SPDX-License-Identifier: Apache-2.0
// Identifies the caller of a route by the id token or the SSH signature of the request.
import { hash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import {
  bodyDigest,
  isRead,
  loginPrefix,
  READ_VALID_MS,
  REQUEST_NAMESPACE,
  readRequestSignature,
  requestMessage,
  WRITE_VALID_MS,
} from '../../attest/requests/index.ts';
import { verifySshSignature } from '../../attest/ssh/index.ts';
import {
  type TokenIssuer,
  type TokenUses,
  type VerifiedToken,
  verifyToken,
} from '../../attest/tokens/index.ts';
import { TOKEN_SKEW_MS } from '../../attest/tokens/token.ts';
import type { Identity } from '../../engine/config/deployers.ts';
import { oidcOf } from '../../engine/config/oidc.ts';
import type { Project } from '../../engine/config/project.ts';
import { addressOfServer, serversOf } from '../../engine/config/server.ts';
import { personOfSshKey } from '../../engine/config/ssh.ts';
import { personOfToken } from '../../project/people/standing.ts';
import { WebhookError } from '../error.ts';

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
  /** The verified id token. Absent for an SSH signature. */
  readonly token?: VerifiedToken;
  /** Requires the body that was signed. It must be called before a body is used. @throws {WebhookError} CALLER_REFUSED */
  checkBody(body: Uint8Array): void;
}

export type RequestHead = Pick<IncomingMessage, 'method' | 'url' | 'headers'>;

/** Verifies the headers, before any body is read. Rejects with {WebhookError} CALLER_REFUSED; {AttestError} TOKEN_KEYS */
export async function identify(request: RequestHead, options: IdentityOptions): Promise<IdentifiedCaller> {
  const { authorization } = request.headers;
  if (authorization === undefined) throw callerRefused('an id token or an SSH signature is required');
  if (authorization.startsWith('SSHSIG ')) return bySignature(authorization, request, options);
  const token = await verifyBearer(authorization, options);
  const oidc = oidcOf(token);
  const person = personOfToken(options.project, oidc);
  return { ...(person && { person }), oidc: [oidc], token, checkBody: () => undefined };
}

async function verifyBearer(
  authorization: string,
  { project, issuers, serverKey, now }: IdentityOptions,
): Promise<VerifiedToken> {
  const text = /^Bearer ([\x21-\x7e]+)$/i.exec(authorization)?.[1];
  if (text === undefined) throw callerRefused('the authorization header must be a bearer token');
  if (issuers.length === 0) throw callerRefused('the Project of the server trusts no issuer of id tokens');
  const verdict = await verifyToken(text, issuers, now);
  if (!verdict.ok) throw callerRefused(verdict.reason);
  const { token } = verdict;
  const { nonce } = token.claims;
  const prefixes = ['', ...serversOf(project).map(addressOfServer)].map((one) => loginPrefix(serverKey, one));
  if (
    isLoginToken(project, token) &&
    !(typeof nonce === 'string' && prefixes.some((prefix) => nonce.startsWith(prefix)))
  )
    throw callerRefused(
      'the token comes from the login of a person, and was not issued for this server',
      'let the command log in with --login, in a Project that has server',
    );
  return token;
}

/**
 * Whether a token comes from a person's login. The login's issuer may also serve jobs, whose tokens have no nonce. In a Project with
 * `server`, a person's token opens more routes, so a job must then prove itself by naming its project.
 */
export const isLoginToken = ({ login, server }: Project, { name, claims, facts }: VerifiedToken): boolean =>
  name === login?.issuer &&
  (claims['nonce'] !== undefined || (server !== undefined && facts?.project === undefined));

async function bySignature(
  authorization: string,
  { method = '', url: path = '' }: RequestHead,
  { project, serverKey, uses, now }: IdentityOptions,
): Promise<IdentifiedCaller> {
  const stated = readRequestSignature(authorization);
  if (stated === undefined) throw signatureRefused('the SSH signature is malformed');
  const message = requestMessage({ ...stated, serverKey, method, path });
  const key = verifySshSignature(stated.signature, message, REQUEST_NAMESPACE);
  if (key === undefined) throw signatureRefused('the SSH signature is not for this request to this server');
  const person = personOfSshKey(project, key, now);
  if (person === undefined)
    throw callerRefused(
      `the key ${key.fingerprint} belongs to nobody in the Project of the server, or has ended`,
      'list the key under people with countersign protect, then run countersign install',
    );
  const isOnce = !isRead({ method, path });
  const [fromMs, nowMs] = [stated.time * 1_000, now.getTime()];
  const untilMs = fromMs + (isOnce ? WRITE_VALID_MS : READ_VALID_MS);
  if (nowMs < fromMs - TOKEN_SKEW_MS || nowMs >= untilMs)
    throw callerRefused(
      `the SSH signature is from ${new Date(fromMs).toISOString()}, and the server's time is ${now.toISOString()}`,
      'check the clock of this machine, and run the command again',
    );
  // The message is remembered, not the signature: anybody can turn an ECDSA signature into a second valid one.
  const use = isOnce ? await uses.use(hash('sha256', message), untilMs + TOKEN_SKEW_MS, nowMs) : 'first';
  if (use === 'again') throw signatureRefused('the SSH signature was used before');
  if (use === 'full') throw signatureRefused('too many signatures are remembered to accept another one');
  const checkBody = (body: Uint8Array): void => {
    if (bodyDigest(body) !== stated.digest) throw signatureRefused('the SSH signature is for another body');
  };
  return { person, oidc: [], sshKey: key.line, checkBody };
}

const signatureRefused = (why: string): WebhookError =>
  callerRefused(
    why,
    'run the command again; a proxy must pass on the path, the query and the body unchanged',
  );

/** The error for a refused caller. Invalid credentials are always refused, even if the environment accepts callers without any. */
export const callerRefused = (
  why: string,
  hint = 'the Project of the server lists the trusted issuers and the required audience under issuers',
): WebhookError<'CALLER_REFUSED'> =>
  new WebhookError('CALLER_REFUSED', `the caller is refused: ${why}`, { hint });
