// SPDX-License-Identifier: Apache-2.0
// Logs a person in at an OIDC provider and returns the id token, with a browser on this machine or on another device. To sign a statement,
// the caller passes its digest as the nonce. The web UI uses the same flow for its sessions.

import { hash } from 'node:crypto';
import { at, textAt } from '../../base/json/fields.ts';
import { AttestError } from '../error.ts';
import { type JsonResponse, loginUnavailable, type Provider, postToProvider } from './provider.ts';

/** The parameters with which the browser returns from the provider. */
export interface RedirectParameters {
  readonly code?: string | undefined;
  readonly state?: string | undefined;
  readonly error?: string | undefined;
  readonly description?: string | undefined;
}

/** Reads the query with which the browser returns. */
export function readRedirect(query: URLSearchParams): RedirectParameters {
  const [code, state, error, description] = ['code', 'state', 'error', 'error_description'].map(
    (name) => query.get(name) || undefined,
  );
  return { code, state, error, description };
}

/**
 * The parameters of one login in a browser. Three values must be unguessable: `nonce` returns inside the id token, `state` returns with the
 * browser, and `verifier` proves that the same client redeems the code (PKCE).
 */
export interface CodeRequest {
  readonly nonce: string;
  /** 43 to 128 characters. @see https://www.rfc-editor.org/rfc/rfc7636#section-4.1 */
  readonly verifier: string;
  readonly state: string;
  readonly redirectUri: string;
  /** Scopes besides `openid`. */
  readonly scopes?: readonly string[];
  /** With `login`, the provider asks for an account although the browser is logged in there. */
  readonly prompt?: 'login';
  /** The client secret, for a provider that requires one. The browser never receives it. */
  readonly secret?: string | undefined;
}

/** The parameters of a login with a browser on this machine. */
export interface BrowserLoginOptions extends CodeRequest {
  /** Shows the address to the person and waits until the browser returns. */
  readonly receive: (url: string) => Promise<RedirectParameters>;
}

/**
 * Logs in with the authorization code flow and PKCE, using a browser that returns to this machine.
 * @throws {AttestError} LOGIN_UNAVAILABLE | LOGIN_REFUSED
 * @see https://www.rfc-editor.org/rfc/rfc8252  OAuth 2.0 for Native Apps
 */
export async function logInByBrowser(provider: Provider, options: BrowserLoginOptions): Promise<string> {
  return finishLogin(provider, options, await options.receive(beginLogin(provider, options)));
}

const scopeOf = (scopes: readonly string[] = []): string => [...new Set(['openid', ...scopes])].join(' ');

/** Returns the address at the provider that a browser must open. */
export function beginLogin(provider: Provider, request: CodeRequest): string {
  const { nonce, verifier, state, redirectUri, scopes, prompt } = request;
  const url = new URL(provider.authorizationEndpoint);
  const query = {
    response_type: 'code',
    client_id: provider.clientId,
    scope: scopeOf(scopes),
    redirect_uri: redirectUri,
    state,
    nonce,
    code_challenge: hash('sha256', verifier, 'base64url'),
    code_challenge_method: 'S256',
    ...(prompt && { prompt }),
  };
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  return url.href;
}

/**
 * Exchanges the code with which the browser returned for an id token. The caller must verify that token.
 * @throws {AttestError} LOGIN_UNAVAILABLE | LOGIN_REFUSED
 */
export async function finishLogin(
  provider: Provider,
  { verifier, state, redirectUri, secret }: CodeRequest,
  redirect: RedirectParameters,
): Promise<string> {
  // Another `state` means that another web page sent this code here.
  if (redirect.state !== state) throw refused('the browser returned from another login');
  if (redirect.error !== undefined || redirect.code === undefined)
    throw refusedWith(redirect.error ?? 'nothing', redirect.description);
  const form = {
    grant_type: 'authorization_code',
    code: redirect.code,
    redirect_uri: redirectUri,
    code_verifier: verifier,
  };
  return tokenOf(await postAsClient(provider, provider.tokenEndpoint, form, secret));
}

/** Posts a form with the client's id, and its secret if it has one. They go into the form or into HTTP Basic; Okta refuses both at once. */
function postAsClient(
  { clientId, rules, takesSecretInForm }: Provider,
  url: string,
  form: Readonly<Record<string, string>>,
  secret: string | undefined,
): Promise<JsonResponse> {
  if (secret === undefined) return postToProvider(url, { ...form, client_id: clientId }, rules);
  if (takesSecretInForm)
    return postToProvider(url, { ...form, client_id: clientId, client_secret: secret }, rules);
  // RFC 6749 §2.3.1 requires both parts to be encoded.
  const basic = Buffer.from([clientId, secret].map(encodeURIComponent).join(':')).toString('base64');
  return postToProvider(url, form, rules, `Basic ${basic}`);
}

/** The parameters of a login on another device. */
export interface DeviceLoginOptions extends Pick<CodeRequest, 'nonce' | 'secret' | 'scopes'> {
  /** Shows the person which address to open and which code to type. */
  readonly show: (address: string, code: string) => void;
  readonly wait: (ms: number) => Promise<void>;
  readonly now: () => Date;
}

const SLOWER_S = 5;
const MAX_WAIT_S = 900;

/**
 * Logs in with the device flow. Some providers do not put the nonce into the token. Such a token does not prove what was signed, and
 * verifiers refuse it.
 * @throws {AttestError} LOGIN_UNAVAILABLE | LOGIN_REFUSED
 * @see https://www.rfc-editor.org/rfc/rfc8628
 */
export async function logInByDevice(provider: Provider, options: DeviceLoginOptions): Promise<string> {
  const { deviceEndpoint, tokenEndpoint } = provider;
  if (deviceEndpoint === undefined)
    throw loginUnavailable('the provider has no device flow: use --login browser');
  const form = { scope: scopeOf(options.scopes), nonce: options.nonce };
  const { status, value } = await postAsClient(provider, deviceEndpoint, form, options.secret);
  refuseError(value);
  const [device, user, address] = ['device_code', 'user_code', 'verification_uri'].map((name) =>
    at(value, name),
  );
  if (status !== 200 || typeof device !== 'string' || typeof user !== 'string' || typeof address !== 'string')
    throw loginUnavailable(`the provider answered ${status} instead of a device code`);
  options.show(address, user);
  let intervalS = secondsOf(at(value, 'interval'), 5);
  const endMs = options.now().getTime() + secondsOf(at(value, 'expires_in'), 300) * 1000;
  while (options.now().getTime() < endMs) {
    await options.wait(intervalS * 1000);
    const grant = { grant_type: 'urn:ietf:params:oauth:grant-type:device_code', device_code: device };
    const response = await postAsClient(provider, tokenEndpoint, grant, options.secret);
    const error = at(response.value, 'error');
    if (error === 'slow_down') intervalS += SLOWER_S;
    else if (error !== 'authorization_pending') return tokenOf(response);
  }
  throw refused('nobody logged in before the code expired');
}

/** Reads whole seconds, at most a quarter of an hour. */
const secondsOf = (value: unknown, otherwise: number): number =>
  typeof value === 'number' && Number.isInteger(value) && value > 0 ? Math.min(value, MAX_WAIT_S) : otherwise;

function tokenOf({ status, value }: JsonResponse): string {
  const token = at(value, 'id_token');
  if (status === 200 && typeof token === 'string') return token;
  refuseError(value);
  throw refused('the provider returned no id token');
}

/** @see https://www.rfc-editor.org/rfc/rfc6749#section-5.2 */
function refuseError(response: unknown): void {
  const error = textAt(response, 'error');
  if (error !== undefined) throw refusedWith(error, textAt(response, 'error_description'));
}

const MAX_SHOWN = 400;

/**
 * Hints by the provider's error and description; the first match counts. Scopes come first, as Entra ID refuses one with `invalid_client`.
 */
const HINTS: readonly (readonly [RegExp, string])[] = [
  [
    /^invalid_scope|AADSTS650053/,
    'remove the scopes that the provider does not know from login.scopes or ui.clusterUser.scopes in the Project',
  ],
  [
    /redirect[_ ]ur[il]/i,
    'register the redirect URI at the provider: docs/guides/approvals.md#register-the-client names the one of the command line, docs/operate/web-ui.md the one of the web UI',
  ],
  [
    /^(?:invalid|unauthorized)_client|client[_ ]secret/i,
    'the audience of the issuer must be the client id; if the client has a secret, COUNTERSIGN_LOGIN_SECRET_FILE must name its file',
  ],
];

function refusedWith(error: string, description: string | undefined): AttestError {
  const text = (description === undefined ? error : `${error}: ${description}`).slice(0, MAX_SHOWN);
  return refused(
    `the provider answered ${JSON.stringify(text)}`,
    HINTS.find(([sign]) => sign.test(text))?.[1],
  );
}

const refused = (message: string, hint = 'nothing was signed or changed: try again'): AttestError =>
  new AttestError('LOGIN_REFUSED', message, { hint });
