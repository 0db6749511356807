// SPDX-License-Identifier: Apache-2.0
// Sessions of the web UI. A session is an encrypted cookie that says who logged in; it holds no roles and no token.
import type { IncomingMessage } from 'node:http';
import { at, type Fields, isRecord, textAt, textsAt } from '../../base/json/fields.ts';
import type { LoginFacts } from '../../engine/config/logins.ts';
import type { Cookie } from './cookies.ts';
import type { Exchange } from './exchange.ts';
import { randomText, type Sealer } from './seal.ts';

/** A person as the provider names them. */
export interface LoginIdentity extends LoginFacts {
  /** The claims that `ui.clusterUser` named at the time of the login. */
  readonly claims: Fields;
}

export interface BrowserSession {
  readonly id: string;
  readonly endsMs: number;
  readonly formToken: string;
  /** Absent for a session from the one-time address. */
  readonly identity?: LoginIdentity;
}

export interface Sessions {
  start(exchange: Exchange, identity?: LoginIdentity): void;
  /** The session of a request, unless it has expired or ended. */
  of(request: IncomingMessage): BrowserSession | undefined;
  /** Makes this replica refuse copies of the session's cookie. */
  revoke(session: BrowserSession): void;
}

const SESSION_SECONDS = 8 * 3600;
/** Browsers drop a cookie above 4,096 bytes, and sealing adds a third. */
const MAX_COOKIE_JSON_BYTES = 2_600;
const MAX_LARGE_CLAIMS = 1_024;

export function openSessions(cookie: Cookie, sealer: Sealer, now: () => Date): Sessions {
  /** The end of each revoked session, by its id. */
  const revoked = new Map<string, number>();
  /** Claims that are too large for a cookie, by subject. On another replica the person has no claims, and so cannot read pod logs. */
  const largeClaims = new Map<string, Fields>();

  /** The identity as the cookie stores it. Oversized claims stay in `largeClaims` instead, which drops its oldest entry when full. */
  const fitted = (identity: LoginIdentity): object => {
    if (Buffer.byteLength(JSON.stringify(identity)) <= MAX_COOKIE_JSON_BYTES) return identity;
    const { claims, ...facts } = identity;
    const { subject } = facts;
    largeClaims.delete(subject);
    largeClaims.set(subject, claims);
    const [oldest = ''] = largeClaims.keys();
    if (largeClaims.size > MAX_LARGE_CLAIMS) largeClaims.delete(oldest);
    return facts;
  };
  const identityIn = (value: unknown): LoginIdentity | undefined => {
    const [issuer, subject, claims] = [
      textAt(value, 'issuer'),
      textAt(value, 'subject'),
      at(value, 'claims'),
    ];
    if (issuer === undefined || subject === undefined) return undefined;
    const [email, groups] = [textAt(value, 'email'), textsAt(value, 'groups')];
    return {
      issuer,
      subject,
      ...(email && { email }),
      ...(groups.length > 0 && { groups }),
      claims: isRecord(claims) ? claims : (largeClaims.get(subject) ?? {}),
    };
  };

  return {
    start: (exchange, identity) => {
      const value = { id: randomText(), ...(identity === undefined ? { isLocal: true } : fitted(identity)) };
      const endsMs = now().getTime() + SESSION_SECONDS * 1000;
      cookie.set(exchange, sealer.seal('session', value, endsMs), SESSION_SECONDS);
    },
    of: (request) => {
      const opened = sealer.open('session', cookie.read(request) ?? '');
      const id = textAt(opened?.value, 'id');
      if (opened === undefined || id === undefined || revoked.has(id)) return undefined;
      const session = { id, endsMs: opened.endsMs, formToken: sealer.derive('form', id) };
      if (at(opened.value, 'isLocal') === true) return session;
      const identity = identityIn(opened.value);
      return identity && { ...session, identity };
    },
    revoke: ({ id, endsMs }) => {
      for (const [other, ends] of revoked) if (ends <= now().getTime()) revoked.delete(other);
      revoked.set(id, endsMs);
    },
  };
}
