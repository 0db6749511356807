// SPDX-License-Identifier: Apache-2.0
// Answers who a request comes from, and keeps asking while a stream is open.
import type { IncomingMessage } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import type { SiteAddress, Sources, Visitor } from '../site/index.ts';
import { isFromThisMachine } from './guards.ts';
import { openJobs } from './jobs.ts';
import { loginRequired, roleRequired, type Ways } from './pages.ts';
import { hasLogin } from './provider.ts';
import type { Session, Sessions } from './sessions.ts';
import { isTrusted, personOf, visitorOf } from './visitors.ts';

export interface Gate {
  ways(request: IncomingMessage): Ways;
  /** The session of a request, if it still proves something. Its person may have no role. */
  sessionOf(request: IncomingMessage): Session | undefined;
  /** Rejects with {UiError} UI_LOGIN | UI_FORBIDDEN; {AttestError} TOKEN_KEYS */
  visitorOf(request: IncomingMessage): Promise<Visitor>;
  /** Calls `lost` when the request's session ends or its roles change. Returns the function that ends the watch. */
  watch(request: IncomingMessage, visitor: Visitor, lost: () => void): () => void;
  /** Ends a session on this replica, with its streams. */
  end(session: Session): void;
}

export type GateSources = Pick<Sources, 'found' | 'host' | 'updates'>;

/** Expiry has no event, so open streams are also checked by the clock. */
const CHECK_MS = 10_000;

/** Whether a request is a job's. Pages ignore the header, because a proxy in front of them may add its own. */
export const hasToken = ({ url = '', headers }: IncomingMessage): boolean =>
  url.startsWith('/v1/') && headers.authorization !== undefined;

export function openGate(
  site: GateSources,
  sessions: Sessions,
  { address, canPrint }: { readonly address: SiteAddress; readonly canPrint: boolean },
): Gate {
  const jobOf = openJobs(site);
  const checks = new Set<() => void>();
  const project = () => site.found()?.project;

  const ways: Gate['ways'] = (request) => {
    const offered = canPrint ? 'printed' : 'first';
    return {
      hasLogin: hasLogin(site.found()),
      oneTime: isFromThisMachine(request, address) ? offered : 'none',
    };
  };
  const sessionOf: Gate['sessionOf'] = (request) => {
    const session = sessions.of(request);
    if (session === undefined) return undefined;
    const holds = session.identity
      ? isTrusted(session.identity, project())
      : isFromThisMachine(request, address);
    return holds ? session : undefined;
  };
  const visitor: Gate['visitorOf'] = async (request) => {
    if (hasToken(request)) return jobOf(request.headers.authorization ?? '');
    const session = sessionOf(request);
    const found = session && visitorOf(session, project());
    if (found !== undefined) return found;
    if (session?.identity === undefined)
      throw loginRequired(ways(request), request.method === 'POST' ? '' : (request.url ?? ''));
    throw roleRequired(session.identity, personOf(session.identity, project())?.name, session.formToken);
  };

  return {
    ways,
    sessionOf,
    visitorOf: visitor,
    watch: (request, before, lost) => {
      const check = (): void =>
        void visitor(request).then((now) => isDeepStrictEqual(now, before) || lost(), lost);
      const timer = setInterval(check, CHECK_MS).unref();
      const stop = site.updates.listen((subject) => subject === 'project' && check());
      checks.add(check);
      // The Project may have changed while the route prepared its answer.
      check();
      return () => {
        clearInterval(timer);
        stop();
        checks.delete(check);
      };
    },
    end: (session) => {
      // Everybody with an account at the provider can get a session, and must not be able to fill the list of ended ones.
      if (session.identity === undefined || personOf(session.identity, project()) !== undefined)
        sessions.revoke(session);
      for (const check of checks) check();
    },
  };
}
