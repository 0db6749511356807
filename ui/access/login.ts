// SPDX-License-Identifier: Apache-2.0
// Logs a person in to the web UI by OpenID Connect. The server stores nothing between the redirect and the callback, so strangers cannot
// fill its memory and any replica can finish a login.
import { textAt } from '../../base/json/fields.ts';
import { loginFacts, loginScopes } from '../../engine/config/logins.ts';
import { type Sources, textIn, UiError } from '../site/index.ts';
import type { Cookie } from './cookies.ts';
import type { Exchange } from './exchange.ts';
import { returnPath } from './paths.ts';
import type { CodeFlow, OidcClient } from './provider.ts';
import { clusterClaims } from './roles.ts';
import { randomText, type Sealer } from './seal.ts';
import type { LoginIdentity } from './sessions.ts';

/** Both functions reject with {UiError} UI_LOGIN | UI_UNAVAILABLE */
export interface BrowserLogin {
  /** Returns the address at the provider. */
  begin(exchange: Exchange): Promise<string>;
  /** Returns the person, and the path of the page to show next. */
  finish(exchange: Exchange): Promise<{ readonly identity: LoginIdentity; readonly next: string }>;
}

const LOGIN_SECONDS = 15 * 60;

interface LoginDependencies {
  readonly provider: OidcClient;
  readonly sealer: Sealer;
  /** Marks the browser that began a login. Without it, a link could log its reader in as somebody else. */
  readonly cookie: Cookie;
}

export function openLogin(
  { found, host }: Pick<Sources, 'found' | 'host'>,
  { provider, sealer, cookie }: LoginDependencies,
): BrowserLogin {
  /** The Project's mapping from a login to a Kubernetes user. It names the scopes to request, and the claims that the session keeps. */
  const rule = () => found()?.project.ui?.clusterUser;
  // People also sign statements with this provider, using a digest as the nonce. A digest has no dot, so a login is never a signature.
  const flowOf = (state: string): CodeFlow => ({
    state,
    nonce: `login.${sealer.derive('nonce', state)}`,
    scopes: [...loginScopes(found()?.project ?? {}), ...(rule()?.scopes ?? [])],
  });
  return {
    begin: (exchange) => {
      // The marker is a random cookie, which all tabs of a browser share. `state` is encrypted for it, and holds the page to return to.
      const marker = /^[\w-]{43}$/.exec(cookie.read(exchange.request) ?? '')?.[0] ?? randomText();
      cookie.set(exchange, marker, LOGIN_SECONDS);
      const next = returnPath(textIn(exchange.query, 'next'));
      const endsMs = host.now().getTime() + LOGIN_SECONDS * 1000;
      const flow = flowOf(sealer.seal(`login ${marker}`, { next }, endsMs));
      return provider.begin(exchange.query.has('other') ? { ...flow, prompt: 'login' } : flow);
    },
    finish: async ({ request, query }) => {
      const [marker, state = ''] = [cookie.read(request), textIn(query, 'state')];
      const next = marker && textAt(sealer.open(`login ${marker}`, state)?.value, 'next');
      if (!next)
        throw new UiError(
          'UI_LOGIN',
          'this login has expired, or began in another browser',
          'log in again; if this repeats, allow cookies, or have the operator give all replicas the same --ui-secret-file',
        );
      const { token } = await provider.finish(flowOf(state), query);
      return {
        identity: {
          ...loginFacts(found()?.project ?? {}, token),
          claims: clusterClaims(rule(), token.claims),
        },
        next,
      };
    },
  };
}
