// SPDX-License-Identifier: Apache-2.0
// A real OpenID provider for tests, on loopback. Its login form asks only for the name of an account.
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { text } from 'node:stream/consumers';
import Provider, {
  type AdapterFactory,
  type AdapterPayload,
  type Configuration,
  type KoaContextWithOIDC,
} from 'oidc-provider';

/** A Project accepts only https issuers, so the provider is found by `login.discovery`. Nothing connects to this name. */
export const ISSUER = 'https://login.example.test';
export const CLIENT_ID = 'countersign';

export interface ProviderSettings {
  /** The claims of each account, by its subject. `email` and `groups` need their scopes; `roles` is in every token. */
  readonly accounts: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** Makes the client a confidential one. */
  readonly secret?: { readonly value: string; readonly method: 'client_secret_basic' | 'client_secret_post' };
  /** Serves HTTPS, and is the issuer of its own address. The client is then a web application with exactly these redirect addresses. */
  readonly site?: { readonly key: string; readonly cert: string; readonly redirects: readonly string[] };
}

export interface TestProvider {
  readonly issuer: string;
  readonly clientId: string;
  readonly discovery: string;
  /** The public keys that it began with, as the text of a jwks file. */
  readonly jwks: string;
  /** The keys `issuers` and `login` of a Project that trusts it and has its keys in `jwks.json`. */
  readonly yaml: string;
  /** Signs with a new key from now on, and forgets who is logged in. */
  rotate(): void;
  close(): Promise<void>;
}

function newKey() {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const named = { kid: randomUUID(), alg: 'ES256', use: 'sig' };
  return {
    secret: { ...privateKey.export({ format: 'jwk' }), ...named },
    jwks: `${JSON.stringify({ keys: [{ ...publicKey.export({ format: 'jwk' }), ...named }] })}\n`,
  };
}

/** Any loopback port may be the redirect: the client is a native one, as RFC 8252 describes. */
export async function startProvider(settings: ProviderSettings): Promise<TestProvider> {
  const key = newKey();
  const server = settings.site ? createTlsServer(settings.site) : createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  const origin = `http${settings.site ? 's' : ''}://127.0.0.1:${typeof address === 'object' ? address?.port : 0}`;
  const issuer = settings.site ? origin : ISSUER;
  let provider = new Provider(issuer, configurationOf(settings, key));
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    if (!request.url?.startsWith('/interaction/')) return void provider.callback()(request, response);
    interact(provider, settings, { request, response }).catch(() => response.writeHead(400).end());
  });
  const discovery = `${origin}/.well-known/openid-configuration`;
  return {
    issuer,
    clientId: CLIENT_ID,
    discovery,
    jwks: key.jwks,
    yaml: `issuers:
  - {name: work, issuer: '${issuer}', audience: ${CLIENT_ID}, kind: generic, jwks: {file: jwks.json}}
login: {issuer: work, discovery: '${discovery}', uses: [approval, waiver], environments: ['*']}
`,
    rotate: () => {
      provider = new Provider(issuer, configurationOf(settings, newKey()));
    },
    close: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

function configurationOf(
  { accounts, secret, site }: ProviderSettings,
  key: ReturnType<typeof newKey>,
): Configuration {
  const method = secret?.method ?? 'none';
  return {
    clients: [
      {
        client_id: CLIENT_ID,
        application_type: site ? 'web' : 'native',
        redirect_uris: [
          ...(site?.redirects ?? ['http://127.0.0.1/ui/callback', 'http://127.0.0.1/callback']),
        ],
        id_token_signed_response_alg: 'ES256',
        token_endpoint_auth_method: method,
        ...(secret && { client_secret: secret.value }),
      },
    ],
    adapter: storage(),
    clientAuthMethods: [method],
    jwks: { keys: [key.secret] },
    cookies: { keys: [randomUUID()] },
    claims: { openid: ['sub', 'roles'], email: ['email', 'email_verified'], groups: ['groups'] },
    conformIdTokenClaims: false,
    pkce: { required: () => true },
    features: { devInteractions: { enabled: false } },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 3600 },
    renderError: (context, { error, error_description: description }) => {
      context.body = { error, description };
    },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ ...accounts[sub], sub }) }),
    loadExistingGrant: grantOf,
  };
}

/** The library's own storage is shared by all providers of a process, and warns at each start. */
function storage(): AdapterFactory {
  return () => {
    const kept = new Map<string, AdapterPayload>();
    return {
      upsert: async (id, payload) => void kept.set(id, payload),
      find: async (id) => kept.get(id),
      findByUid: async (uid) => [...kept.values()].find((one) => one.uid === uid),
      findByUserCode: async () => undefined,
      consume: async (id) => void kept.set(id, { ...kept.get(id), consumed: Date.now() / 1000 }),
      destroy: async (id) => void kept.delete(id),
      revokeByGrantId: async () => undefined,
    };
  };
}

/** An organisation's own client needs no consent. */
async function grantOf({ oidc }: KoaContextWithOIDC) {
  const grant = new oidc.provider.Grant({ clientId: CLIENT_ID, accountId: oidc.session?.accountId ?? '' });
  grant.addOIDCScope('openid email groups');
  await grant.save();
  return grant;
}

const FORM = `<!doctype html><html lang="en"><title>Log in</title><main><h1>Example login</h1>
<form method="post"><label>Account <input name="login" autofocus></label> <button>Log in</button></form></main></html>`;

async function interact(
  provider: Provider,
  { accounts }: ProviderSettings,
  { request, response }: { readonly request: IncomingMessage; readonly response: ServerResponse },
): Promise<void> {
  const { prompt } = await provider.interactionDetails(request, response);
  // The library asks for consent for every native client.
  if (prompt.name === 'consent') return provider.interactionFinished(request, response, { consent: {} });
  if (request.method === 'GET')
    return void response.writeHead(200, { 'content-type': 'text/html' }).end(FORM);
  const accountId = new URLSearchParams(await text(request)).get('login') ?? '';
  const result = Object.hasOwn(accounts, accountId)
    ? { login: { accountId }, consent: {} }
    : { error: 'access_denied', error_description: 'no such account' };
  return provider.interactionFinished(request, response, result);
}
