// SPDX-License-Identifier: Apache-2.0
// `--login`: signs a statement with the organisation's OpenID Connect login instead of a key. The statement's digest is sent as the nonce,
// so the provider's id token proves who signed it. A login with another nonce identifies the person in requests to the server.

import { randomBytes } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import {
  type CodeRequest,
  fetchKeys,
  findProvider,
  logInByBrowser,
  logInByDevice,
  loginEvidence,
  nonceOf,
  type Provider,
} from '../../attest/login/index.ts';
import { oneLine } from '../../base/escape/log.ts';
import { loginScopes } from '../../engine/config/logins.ts';
import { clientSecret, loginIssuer, storeKeys } from '../../project/people/login.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { openRedirectListener } from './loopback.ts';
import { tokenCache } from './token_cache.ts';

interface LoginContext {
  readonly found: LoadedProject;
  readonly args: Args;
  readonly io: Io;
}

/**
 * Runs the login in a browser or on another device, and returns the text of the signed file: `bytes` with the id token. If the Project
 * has a file with the issuer's public keys, new keys are added to it, so that the token can be verified offline later.
 * @throws {AttestError} LOGIN_*
 */
export async function logIn(bytes: Uint8Array, context: LoginContext): Promise<string> {
  const file = issuerOf(context).jwks?.file;
  if (file === undefined && context.found.project.webhookKeys === undefined)
    throw new UsageError(
      "nobody could verify this login, because the Project has neither a server nor the provider's keys",
      'run countersign install, or give the issuer of the login jwks: {file: jwks.json}',
    );
  const { token, provider } = await requestToken(context, nonceOf(bytes));
  const added = file === undefined ? 0 : storeKeys(file, await fetchKeys(provider));
  if (added > 0)
    context.io.err(
      `note: added ${added} new ${added === 1 ? 'key' : 'keys'} of the issuer to ${oneLine(JSON.stringify(file))}: commit that file together with the statement\n`,
    );
  return loginEvidence(bytes, token);
}

/**
 * An id token of the person for requests to a server. Its nonce begins with `noncePrefix`, and is never the digest of a statement. The
 * person logs in only if no token is cached, or if the cached one is about to expire.
 * @throws {AttestError} LOGIN_* @throws {UsageError}
 */
export async function loginToken(context: LoginContext, noncePrefix: string): Promise<string> {
  const { issuer, audience } = issuerOf(context);
  const cache = tokenCache(context.io, [
    issuer,
    audience,
    noncePrefix,
    ...loginScopes(context.found.project),
  ]);
  const cached = cache.read();
  if (cached !== undefined) return cached;
  const { token } = await requestToken(context, noncePrefix + randomBytes(33).toString('base64url'));
  cache.write(token);
  return token;
}

function issuerOf({ found }: LoginContext): NonNullable<ReturnType<typeof loginIssuer>> {
  const issuer = loginIssuer(found.project);
  if (issuer !== undefined) return issuer;
  throw new UsageError('the Project has no login', 'sign with --key, or set login in the Project');
}

async function requestToken(
  context: LoginContext,
  nonce: string,
): Promise<{ readonly token: string; readonly provider: Provider }> {
  const { found, args, io } = context;
  const how = args.text('login') ?? 'browser';
  if (how !== 'browser' && how !== 'device')
    throw new UsageError(
      `--login ${JSON.stringify(how)} is not known`,
      'use --login browser or --login device',
    );
  const { issuer, audience } = issuerOf(context);
  const { discovery, redirectUri } = found.project.login ?? {};
  const request = { nonce, scopes: loginScopes(found.project), secret: clientSecret(io.env) };
  const provider = await findProvider({ issuer, clientId: audience, ...(discovery && { discovery }) });
  const token = await (how === 'browser'
    ? byBrowser(provider, request, redirectUri, io)
    : byDevice(provider, request, io));
  return { token, provider };
}

type LoginRequest = Pick<CodeRequest, 'nonce' | 'secret' | 'scopes'>;

const byDevice = (provider: Provider, request: LoginRequest, io: Io): Promise<string> =>
  logInByDevice(provider, {
    ...request,
    now: io.now,
    wait: io.wait ?? ((ms) => wait(ms)),
    show: (address, code) => {
      io.err(`log in at ${oneLine(address)} with the code ${oneLine(code)}\n`);
    },
  });

async function byBrowser(
  provider: Provider,
  request: LoginRequest,
  redirectUri: string | undefined,
  io: Io,
): Promise<string> {
  const loopback = await openRedirectListener(redirectUri, (text) => io.err(`note: ${text}\n`));
  try {
    return await logInByBrowser(provider, {
      ...request,
      verifier: randomBytes(32).toString('base64url'),
      state: randomBytes(32).toString('base64url'),
      redirectUri: loopback.uri,
      receive: (url) => {
        io.err(`log in at ${oneLine(url)}\n`);
        return loopback.received;
      },
    });
  } finally {
    loopback.close();
  }
}
