// SPDX-License-Identifier: Apache-2.0
// Sends the requests to an organisation's OIDC provider: discovery of its endpoints, token requests and the download of its keys.

import { at, textsAt } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { AttestError } from '../error.ts';
import { type NetworkRules, rulesForService } from '../oci/address.ts';
import { type HttpRequest, type HttpResponse, send } from '../oci/http.ts';

/** The endpoints of an organisation's provider. Only these are contacted, never an address from a token or a file. */
export interface Provider {
  readonly clientId: string;
  readonly authorizationEndpoint: string;
  readonly tokenEndpoint: string;
  readonly deviceEndpoint?: string;
  readonly jwksUri: string;
  /** Whether a client secret goes into the form, because the provider does not accept HTTP Basic. */
  readonly takesSecretInForm?: true;
  /** Whether it offers the scope `groups`. Such a provider names groups only to a login that asks for it. */
  readonly hasGroupsScope?: true;
  readonly rules: NetworkRules;
}

/** The provider's settings in the Project. */
export interface ProviderSettings {
  readonly issuer: string;
  readonly clientId: string;
  /** The address of its discovery document; by default it is below the issuer. */
  readonly discovery?: string;
}

const TIMEOUT_MS = 10_000;
const MAX_BYTES = 256 * 1024;

/**
 * Reads the provider's endpoints from its discovery document. http is allowed only for this machine. A private address is allowed only for
 * the host that the Project names.
 * @throws {AttestError} LOGIN_UNAVAILABLE
 * @see https://openid.net/specs/openid-connect-discovery-1_0.html#ProviderConfig
 */
export async function findProvider(settings: ProviderSettings): Promise<Provider> {
  const { clientId } = settings;
  const { value, rules } = await readConfiguration(settings);
  const [authorizationEndpoint, tokenEndpoint, jwksUri] = [
    'authorization_endpoint',
    'token_endpoint',
    'jwks_uri',
  ].map((name) => endpointOf(value, name));
  const deviceEndpoint = endpointOf(value, 'device_authorization_endpoint');
  if (authorizationEndpoint === undefined || tokenEndpoint === undefined || jwksUri === undefined)
    throw loginUnavailable('the configuration of the provider lacks an endpoint');
  const methods = textsAt(value, 'token_endpoint_auth_methods_supported');
  const isPostOnly = methods.includes('client_secret_post') && !methods.includes('client_secret_basic');
  return {
    clientId,
    authorizationEndpoint,
    tokenEndpoint,
    jwksUri,
    rules,
    ...(deviceEndpoint === undefined ? {} : { deviceEndpoint }),
    ...(isPostOnly && { takesSecretInForm: true }),
    ...(textsAt(value, 'scopes_supported').includes('groups') && { hasGroupsScope: true }),
  };
}

async function readConfiguration({
  issuer,
  discovery,
}: ProviderSettings): Promise<{ readonly value: unknown; readonly rules: NetworkRules }> {
  const url = new URL(discovery ?? `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`);
  const rules = rulesForService(url);
  const { status, value } = await requestJson({ method: 'GET', url, rules });
  if (status !== 200)
    throw loginUnavailable(`${JSON.stringify(url.host)} answered ${status} instead of its configuration`);
  // The configuration of another issuer would send people to the wrong login.
  if (at(value, 'issuer') !== issuer)
    throw loginUnavailable(`the configuration belongs to issuer ${JSON.stringify(at(value, 'issuer'))}`);
  return { value, rules };
}

/** Returns the keys that an issuer currently publishes. An issuer of jobs has no endpoints for a login. @throws {AttestError} LOGIN_UNAVAILABLE */
export async function discoverKeys(settings: ProviderSettings): Promise<Uint8Array> {
  const { value, rules } = await readConfiguration(settings);
  const jwksUri = endpointOf(value, 'jwks_uri');
  if (jwksUri === undefined) throw loginUnavailable('the configuration of the provider lacks jwks_uri');
  return fetchKeys({ jwksUri, rules });
}

function endpointOf(value: unknown, name: string): string | undefined {
  const text = at(value, name);
  return typeof text === 'string' && URL.canParse(text) && /^https?:$/.test(new URL(text).protocol)
    ? text
    : undefined;
}

/** A response, with its content parsed as JSON. */
export interface JsonResponse {
  readonly status: number;
  readonly value: unknown;
  readonly body: Buffer;
}

/** Posts a form and reads the JSON response. @throws {AttestError} LOGIN_UNAVAILABLE */
export function postToProvider(
  url: string,
  form: Readonly<Record<string, string>>,
  rules: NetworkRules,
  authorization?: string,
): Promise<JsonResponse> {
  const body = Buffer.from(new URLSearchParams(form).toString());
  return requestJson({ method: 'POST', url: new URL(url), rules, body }, authorization);
}

/** Returns the keys that a provider currently publishes. @throws {AttestError} LOGIN_UNAVAILABLE */
export async function fetchKeys({
  jwksUri,
  rules,
}: Pick<Provider, 'jwksUri' | 'rules'>): Promise<Uint8Array> {
  const { status, body } = await requestJson({ method: 'GET', url: new URL(jwksUri), rules });
  if (status === 200) return body;
  throw loginUnavailable(`${JSON.stringify(new URL(jwksUri).host)} answered ${status} instead of its keys`);
}

async function requestJson(
  { rules, ...request }: Pick<HttpRequest, 'method' | 'url' | 'body'> & { readonly rules: NetworkRules },
  authorization?: string,
): Promise<JsonResponse> {
  const headers = {
    ...(authorization === undefined ? {} : { authorization }),
    accept: 'application/json',
    ...(request.body === undefined ? {} : { 'content-type': 'application/x-www-form-urlencoded' }),
  };
  let response: HttpResponse;
  try {
    response = await send({ ...request, headers, maxBytes: MAX_BYTES, timeoutMs: TIMEOUT_MS }, rules);
  } catch (cause) {
    if (!(cause instanceof AttestError)) throw cause;
    throw loginUnavailable(cause.message, cause);
  }
  return { status: response.status, value: parseStrict(response.body)?.value, body: response.body };
}

/** Makes the error for a provider that gives no usable response. */
export const loginUnavailable = (message: string, cause?: unknown): AttestError =>
  new AttestError('LOGIN_UNAVAILABLE', message, {
    cause,
    hint: 'sign with a key instead (--key), or check login in the Project',
  });
