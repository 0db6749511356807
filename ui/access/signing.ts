// SPDX-License-Identifier: Apache-2.0
// Signs a statement, such as an approval, by a login in the browser. The provider issues an id token whose nonce is the digest of the
// statement, and that token is the signature. `--login` does the same on the command line.
import { AttestError } from '../../attest/error.ts';
import { loginEvidence, nonceOf } from '../../attest/login/index.ts';
import { loginScopes } from '../../engine/config/logins.ts';
import { EngineError } from '../../engine/index.ts';
import { storedKeyring, storeKeys } from '../../project/people/login.ts';
import { loginIssuer, provedFile } from '../../project/people/standing.ts';
import type { LoadedProject } from '../../project/project.ts';
import { type SignReply, type Sources, textIn, UiError } from '../site/index.ts';
import type { OidcClient, VerifiedLoginToken } from './provider.ts';
import { randomText } from './seal.ts';
import type { BrowserSession } from './sessions.ts';

export interface LoginSigning {
  /** Remembers the statement, and returns the provider's URL for the browser. Rejects with {UiError} UI_FORBIDDEN | UI_UNAVAILABLE */
  begin(session: BrowserSession | undefined, reply: SignReply): Promise<string>;
  /** Returns the signed file, which verifies offline. Rejects with {UiError} UI_CONFLICT | UI_FORBIDDEN | UI_LOGIN | UI_UNAVAILABLE */
  finish(
    session: BrowserSession | undefined,
    query: URLSearchParams,
  ): Promise<{ readonly file: string; readonly reply: SignReply; readonly isKeyNew: boolean }>;
}

interface PendingSignature {
  readonly session: string;
  readonly subject: string;
  readonly endsMs: number;
  readonly reply: SignReply;
}

const STATE_PREFIX = 'sign.';
/** A verifier accepts a token for 15 minutes after the statement was made. */
const SIGN_MS = 15 * 60_000;
/** The most unfinished signatures of one person; a further one evicts their oldest. Only people of the Project can begin one. */
const MAX_PER_PERSON = 8;

/** Whether the browser returns from signing, and not from logging in. */
export const isSigning = (query: URLSearchParams): boolean =>
  query.get('state')?.startsWith(STATE_PREFIX) === true;

export function openLoginSigning(
  { found, host, log, server }: Pick<Sources, 'found' | 'host' | 'log' | 'server'>,
  provider: OidcClient,
): LoginSigning {
  const pending = new Map<string, PendingSignature>();
  /** Drops expired entries, and all but the person's newest `MAX_PER_PERSON - 1`, so that one more fits. */
  const makeRoom = (subject: string): void => {
    for (const [state, { endsMs }] of pending) if (endsMs <= host.now().getTime()) pending.delete(state);
    const own = [...pending].filter(([, one]) => one.subject === subject);
    for (const [state] of own.slice(0, 1 - MAX_PER_PERSON)) pending.delete(state);
  };
  return {
    begin: async (session, reply) => {
      if (session?.identity === undefined)
        throw new UiError(
          'UI_FORBIDDEN',
          'signing requires a login at the provider',
          'the one-time address only views: log out, and log in with your own account',
        );
      const [state, { subject }] = [STATE_PREFIX + randomText(), session.identity];
      const address = await provider.begin({
        state,
        nonce: nonceOf(reply.statement),
        scopes: loginScopes(found()?.project ?? {}),
      });
      makeRoom(subject);
      pending.set(state, { session: session.id, subject, reply, endsMs: host.now().getTime() + SIGN_MS });
      return address;
    },
    finish: async (session, query) => {
      const state = textIn(query, 'state') ?? '';
      const begun = pending.get(state);
      if (begun === undefined || begun.session !== session?.id || begun.endsMs <= host.now().getTime())
        throw unknown();
      pending.delete(state);
      const { reply } = begun;
      const issued = await provider.finish({ state, nonce: nonceOf(reply.statement) }, query);
      const { text, token } = issued;
      if (token.issuer !== session.identity?.issuer || token.subject !== begun.subject)
        throw new UiError(
          'UI_FORBIDDEN',
          'the provider logged in another person than this session belongs to',
          'nothing was signed: choose your own account at the provider, or log out here first',
        );
      const [current, now] = [found(), host.now()];
      if (current === undefined) throw unverifiable('the Project trusts no login');
      const file = await vouched(loginEvidence(reply.statement, text), current, server);
      const isKeyNew = await storeNewKey(issued, current, now);
      if (isKeyNew) log({ level: 'warn', event: 'statements', message: newKeyMessage(token.keyId) });
      await checkOffline(file, current, now);
      return { file, reply, isKeyNew };
    },
  };
}

const unknown = (): UiError =>
  new UiError(
    'UI_CONFLICT',
    'this signature is no longer open',
    'it is finished, has expired, or began in another session or on another replica: open the approvals, and sign again if it is missing',
  );

const newKeyMessage = (keyId: string): string =>
  `the provider's new key ${JSON.stringify(keyId)} was added to the jwks file of the Project: commit that file, because other copies of the Project cannot verify its signatures yet`;

/** Has the server vouch for the provider's key, unless the Project has a file of keys. */
async function vouched(file: string, { project }: LoadedProject, server: Sources['server']): Promise<string> {
  if (server === undefined || loginIssuer(project)?.jwks !== undefined) return file;
  try {
    return await server.vouchForLogin(file);
  } catch (error) {
    throw error instanceof AttestError ? unverifiable(error.message) : error;
  }
}

/** Adds the provider's signing key to the Project's jwks file if it is missing, for offline verifiers. Returns whether it was added. */
async function storeNewKey(
  { token, jwks }: VerifiedLoginToken,
  { project, home }: LoadedProject,
  now: Date,
): Promise<boolean> {
  const issuer = loginIssuer(project);
  if (issuer?.jwks === undefined || (await storedKeyring(issuer.jwks.file).keyOf(token.keyId, now)))
    return false;
  const refusal = (why: string): UiError =>
    unverifiable(
      `the provider signs with the new key ${JSON.stringify(token.keyId)}, which this server cannot store: ${why}`,
      `sign once with --login on the command line, or add that key from the provider's jwks_uri to the jwks file of issuer ${JSON.stringify(issuer.name)}; keep the old keys, and deploy the Project again`,
    );
  // The local copy of a published Project is writable, but only its publisher may add trusted keys.
  if (home !== undefined) throw refusal('the Project is a published one');
  try {
    return storeKeys(issuer.jwks.file, jwks) > 0;
  } catch (error) {
    throw error instanceof EngineError ? refusal('the jwks file cannot be written') : error;
  }
}

/**
 * Refuses a signature that `check` would not accept, because its signer would believe that it counts. `provedFile` verifies the login with
 * the stored or vouched key. `isOwn` is false because the file is not from the Project's folder.
 */
async function checkOffline(file: string, { project }: LoadedProject, now: Date): Promise<void> {
  const { proof } = await provedFile(
    { name: 'signature', bytes: Buffer.from(file), isOwn: false },
    project,
    now,
  );
  if (!proof?.ok) throw unverifiable(proof?.reason ?? 'it is too large');
}

const unverifiable = (why: string, hint = 'check login in the Project, and sign again'): UiError =>
  new UiError('UI_CONFLICT', `nothing was signed, because nobody could verify it: ${why}`, hint);
