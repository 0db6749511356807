// SPDX-License-Identifier: Apache-2.0
// Gets the OIDC id token of a CI job for keyless signing. Sigstore's certificate authority (Fulcio) exchanges it for a signing certificate.

import { at } from '../../../base/json/fields.ts';
import { parseStrict } from '../../../base/json/strict.ts';
import { AttestError } from '../../error.ts';
import { postOrGet } from './http.ts';

/** Environment variables. */
export type JobVariables = Readonly<Record<string, string | undefined>>;

/** An id token, with the text that Fulcio requires as proof of possession. */
export interface IdentityToken {
  readonly token: string;
  /** The text to sign with the new key: the token's `email` if it has one, otherwise its `sub`. */
  readonly subject: string;
}

const AUDIENCE = 'sigstore';
const JWT = /^[\w-]+\.([\w-]+)\.[\w-]+$/;
const MAX_TOKEN = 16_384;

/**
 * Returns the id token of this CI job. It is `SIGSTORE_ID_TOKEN` (GitLab and others), or a token that GitHub Actions issues for the
 * audience `sigstore`.
 * @throws {AttestError} IDENTITY_TOKEN | SIGSTORE_REFUSED | SIGSTORE_UNAVAILABLE
 */
export async function ambientToken(env: JobVariables): Promise<string> {
  const given = env['SIGSTORE_ID_TOKEN'];
  if (given !== undefined && given !== '') return given;
  const [url, bearer] = [env['ACTIONS_ID_TOKEN_REQUEST_URL'], env['ACTIONS_ID_TOKEN_REQUEST_TOKEN']];
  if (url === undefined || bearer === undefined)
    throw new AttestError('IDENTITY_TOKEN', 'this job has no id token', {
      hint: 'GitLab: id_tokens: {SIGSTORE_ID_TOKEN: {aud: sigstore}}; GitHub: permissions: {id-token: write}; else --id-token FILE',
    });
  return githubToken(url, bearer, AUDIENCE);
}

/** Asks GitHub Actions for a token. @throws {AttestError} IDENTITY_TOKEN | SIGSTORE_REFUSED | SIGSTORE_UNAVAILABLE */
export async function githubToken(text: string, bearer: string, audience: string): Promise<string> {
  const service = 'the token service of GitHub Actions';
  if (!URL.canParse(text) || !/^[\x21-\x7e]+$/.test(bearer))
    throw new AttestError(
      'IDENTITY_TOKEN',
      `${service} has an invalid address or credential in this job's environment`,
    );
  const url = new URL(text);
  url.searchParams.set('audience', audience);
  const response = await postOrGet(service, url, { headers: { authorization: `Bearer ${bearer}` } });
  const token = at(response, 'value');
  if (typeof token === 'string') return token;
  throw new AttestError('IDENTITY_TOKEN', `${service} returned no token`);
}

/**
 * Reads subject and expiry from a token. Nothing is verified here; the service that receives the token does that.
 * @throws {AttestError} IDENTITY_TOKEN
 */
export function readIdentityToken(text: string, now: Date): IdentityToken {
  const token = text.trim();
  const body = token.length > MAX_TOKEN ? undefined : JWT.exec(token)?.[1];
  const claims = body === undefined ? undefined : parseStrict(Buffer.from(body, 'base64url'))?.value;
  const [email, sub, exp] = [at(claims, 'email'), at(claims, 'sub'), at(claims, 'exp')];
  if (email !== undefined && at(claims, 'email_verified') !== true)
    throw new AttestError(
      'IDENTITY_TOKEN',
      'the id token has an email address that its issuer did not verify',
    );
  const subject = email ?? sub;
  if (typeof subject !== 'string' || subject === '' || typeof exp !== 'number')
    throw new AttestError(
      'IDENTITY_TOKEN',
      'the id token must be a JSON Web Token with a subject and an expiry time',
    );
  if (exp * 1000 <= now.getTime())
    throw new AttestError('IDENTITY_TOKEN', 'the id token has expired', {
      hint: 'id tokens last only minutes: sign in the same job that gets the token',
    });
  return { token, subject };
}
