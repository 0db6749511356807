// SPDX-License-Identifier: Apache-2.0
// Authenticates a request to the web UI, by its session cookie or by the token of a CI job. While an event stream is open, it repeats the
// check, so that a logout or a lost role also closes the stream.
import type { IncomingMessage } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import type { SiteAddress, Sources, Visitor } from '../site/index.ts';
import { openJobAuthentication } from './jobs.ts';
import { type LoginMethods, loginRequired, roleRequired } from './pages.ts';
import { hasLogin } from './provider.ts';
import { isFromThisMachine } from './security.ts';
import type { BrowserSession, Sessions } from './sessions.ts';
import { isTrusted, personOf, visitorOf } from './visitors.ts';

export interface Authenticator {
  loginMethods(request: IncomingMessage): LoginMethods;
  /** The session of a request, if it is still valid. Its person may have no role. */
  sessionOf(request: IncomingMessage): BrowserSession | undefined;
  /** The job or person behind a request, with their roles. Rejects with {UiError} UI_LOGIN | UI_FORBIDDEN; {AttestError} TOKEN_KEYS */
  visitorOf(request: IncomingMessage): Promise<Visitor>;
  /** Calls `lost` when the request's session ends or its roles change. Returns the function that ends the watch. */
  watch(request: IncomingMessage, visitor: Visitor, lost: () => void): () => void;
  /** Ends a session on this replica, with its streams. */
  end(session: BrowserSession): void;
}

export type AuthenticatorSources = Pick<Sources, 'found' | 'host' | 'updates' | 'server'>;

/** Expiry has no event, so open streams are also checked by the clock. */
const CHECK_MS = 10_000;

/** Whether a request carries an id token or an SSH signature. Routes under `/ui` ignore the header, because a proxy may add its own. */
export const hasToken = ({ url = '', headers }: IncomingMessage): boolean =>
  url.startsWith('/v1/') && headers.authorization !== undefined;

/** @param canPrint whether the server can print a new one-time address, the link that admits its own machine without a login */
export function openAuthenticator(
  site: AuthenticatorSources,
  sessions: Sessions,
  { address, canPrint }: { readonly address: SiteAddress; readonly canPrint: boolean },
): Authenticator {
  const jobOf = openJobAuthentication(site);
  const checks = new Set<() => void>();
  const project = () => site.found()?.project;

  const loginMethods: Authenticator['loginMethods'] = (request) => {
    const offered = canPrint ? 'printed' : 'first';
    return {
      hasLogin: hasLogin(site.found()),
      oneTime: isFromThisMachine(request, address) ? offered : 'none',
    };
  };
  const sessionOf: Authenticator['sessionOf'] = (request) => {
    const session = sessions.of(request);
    if (session === undefined) return undefined;
    // A login is valid while the Project trusts its provider. A session without an identity comes from the one-time address, a link that
    // `serve` prints, and is valid only on this machine.
    const isValid = session.identity
      ? isTrusted(session.identity, project())
      : isFromThisMachine(request, address);
    return isValid ? session : undefined;
  };
  const visitor: Authenticator['visitorOf'] = async (request) => {
    if (hasToken(request)) return jobOf(request);
    const session = sessionOf(request);
    const found = session && visitorOf(session, project());
    if (found !== undefined) return found;
    if (session?.identity === undefined)
      throw loginRequired(loginMethods(request), request.method === 'POST' ? '' : (request.url ?? ''));
    throw roleRequired(session.identity, personOf(session.identity, project())?.name, session.formToken);
  };

  return {
    loginMethods,
    sessionOf,
    visitorOf: visitor,
    watch: (request, before, lost) => {
      const check = (): void =>
        void visitor(request).then((now) => isDeepStrictEqual(now, before) || lost(), lost);
      const timer = setInterval(check, CHECK_MS).unref();
      const stop = site.updates.listen((subject) => subject === 'project' && check());
      checks.add(check);
      // The Project may have changed while the route prepared its reply.
      check();
      return () => {
        clearInterval(timer);
        stop();
        checks.delete(check);
      };
    },
    end: (session) => {
      // Anybody with an account at the provider can get a session. Strangers must not be able to fill the list of revoked sessions.
      if (session.identity === undefined || personOf(session.identity, project()) !== undefined)
        sessions.revoke(session);
      for (const check of checks) check();
    },
  };
}
