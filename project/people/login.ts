// SPDX-License-Identifier: Apache-2.0
// The Project's login, for the command line, the server and the web UI: the client secret, and the provider's public keys. The keys are
// in a file of the Project, or else the server fetches them and vouches for the key of each signature.

import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { AttestError } from '../../attest/error.ts';
import { discoverKeys, isLogin, loginEvidence, signVoucher, verifyLogin } from '../../attest/login/index.ts';
import type { Signer } from '../../attest/sign/index.ts';
import {
  fetchedKeyring,
  fixedKeyring,
  KEYRING_TIMES,
  type Keyring,
  mergeJwks,
} from '../../attest/tokens/index.ts';
import type { Trust } from '../../attest/trust/index.ts';
import { at } from '../../base/json/fields.ts';
import { parseStrict, withoutMark } from '../../base/json/strict.ts';
import { keyTimeFor, readUnverifiedStatement } from '../../engine/approvals/unverified.ts';
import type { Project, ProjectIssuer } from '../../engine/config/project.ts';
import { readSource } from '../files/read.ts';
import { writeOutputFile } from '../files/whole.ts';
import { trustOf } from './trust.ts';

/** The issuer whose logins count. Its keys are in a file, or are not stated. */
export function loginIssuer({
  login,
  issuers = [],
}: Pick<Project, 'login' | 'issuers'>):
  | (Omit<ProjectIssuer, 'jwks'> & { readonly jwks?: { readonly file: string } })
  | undefined {
  const found = issuers.find(({ name }) => name === login?.issuer);
  if (found === undefined) return undefined;
  const { jwks, ...issuer } = found;
  if (jwks === undefined) return issuer;
  return 'file' in jwks ? { ...issuer, jwks } : undefined;
}

/**
 * Verifies a file that was signed by login. The provider's key comes from `keyring`, else from the Project's file, else from the voucher.
 * @throws {AttestError} TOKEN_KEYS | TRUST_SHAPE
 */
export async function verifyLoginFile(
  bytes: Uint8Array,
  project: Project,
  now: Date,
  keyring?: Keyring,
): ReturnType<typeof verifyLogin> {
  const issuer = loginIssuer(project);
  if (issuer === undefined) return { ok: false, reason: 'the Project trusts no login' };
  const keys = keyring ?? (issuer.jwks ? storedKeyring(issuer.jwks.file) : vouchersOf(bytes, project, now));
  return verifyLogin(bytes, { ...issuer, keyring: keys }, { statedAt, now });
}

const serverTrusts = new WeakMap<Project, Trust>();

/** Only the server's own keys may vouch. With a pipeline's key for records, that pipeline could make up approvals. */
function vouchersOf(bytes: Uint8Array, project: Project, now: Date) {
  const keys =
    project.trust?.keys?.filter((key) => project.webhookKeys?.some((name) => name === at(key, 'name'))) ?? [];
  const trust = serverTrusts.get(project) ?? trustOf({ trust: { ...project.trust, keys } });
  serverTrusts.set(project, trust);
  const claimed = readUnverifiedStatement(bytes);
  return { trust, environment: claimed?.environment ?? '', at: claimed ? keyTimeFor(claimed, now) : now };
}

/** The time that a statement gives for itself. An invalid date if it gives none or is not JSON. */
function statedAt(payload: Uint8Array): Date {
  const predicate: unknown = at(parseStrict(payload)?.value, 'predicate');
  const time: unknown = at(predicate, 'time') ?? at(predicate, 'notBefore');
  return new Date(typeof time === 'string' ? time : Number.NaN);
}

/** The server's Project, its record key and its time. */
export interface VouchingOptions {
  readonly project: Project;
  readonly signer: Signer;
  readonly now: Date;
}

/**
 * Adds the server's voucher to a file that was signed by login, if the provider publishes the key of its token now. Every other file is
 * returned unchanged, as are all files if the Project pins the provider's keys.
 * @throws {AttestError} TOKEN_KEYS | TRUST_SHAPE | KMS_*, and LOGIN_REFUSED if the token does not sign this statement
 */
export async function vouchForLogin(
  text: string,
  { project, signer, now }: VouchingOptions,
): Promise<string> {
  const [bytes, issuer] = [Buffer.from(text), loginIssuer(project)];
  if (issuer === undefined || issuer.jwks !== undefined || !isLogin(bytes)) return text;
  if ((await verifyLoginFile(bytes, project, now)).ok) return text;
  // A token is verified as of its own time, which must not decide how old the fetched keys may be.
  const published = publishedKeyring(project, issuer);
  let asked = now;
  const keyOf = async (keyId: string): ReturnType<Keyring['keyOf']> => {
    const known = await published.keyOf(keyId, asked);
    if (known !== undefined || asked !== now) return known;
    // The keys may have been fetched a moment before the provider changed them, and the signer should not have to sign again.
    await sleep(REFETCH_MS);
    asked = new Date(now.getTime() + REFETCH_MS);
    return published.keyOf(keyId, asked);
  };
  const verdict = await verifyLoginFile(bytes, project, now, { keyOf });
  const found = verdict.ok ? await keyOf(verdict.token.keyId) : undefined;
  if (!verdict.ok || found === undefined)
    throw new AttestError(
      'LOGIN_REFUSED',
      `the login does not count: ${verdict.ok ? 'its key is gone' : verdict.reason}`,
      {
        hint: 'nothing was stored: sign again',
      },
    );
  const { payload, idToken, token } = verdict;
  const voucher = await signVoucher(
    { idToken, issuer: token.issuer, keyId: token.keyId, key: found.key },
    signer,
    now,
  );
  return loginEvidence(payload, idToken, voucher);
}

/** A token with a new key may come at any moment, and a person waits for it. Strangers can cause one fetch in this time. */
const REFETCH_MS = 2_000;
const publishedKeyrings = new WeakMap<object, Keyring>();

/** The keys that an issuer of the Project publishes now, found through its OpenID configuration. They are cached as long as the Project. */
export function publishedKeyring(
  { login, issuers = [] }: Pick<Project, 'login' | 'issuers'>,
  stated: ProjectIssuer,
): Keyring {
  const declared = issuers.find(({ name }) => name === stated.name) ?? stated;
  const discovery = stated.name === login?.issuer ? login.discovery : undefined;
  const settings = { issuer: stated.issuer, clientId: stated.audience, ...(discovery && { discovery }) };
  const keyring =
    publishedKeyrings.get(declared) ??
    fetchedKeyring(() => discoverKeys(settings), { ...KEYRING_TIMES, intervalMs: REFETCH_MS });
  publishedKeyrings.set(declared, keyring);
  return keyring;
}

/** The variable that names the file with the client secret. */
export const SECRET_FILE = 'COUNTERSIGN_LOGIN_SECRET_FILE';

/** Reads the client secret at each use, so that it can be rotated without a restart. @throws {AttestError} LOGIN_UNAVAILABLE */
export function clientSecret(env: Readonly<Record<string, string | undefined>>): string | undefined {
  const file = env[SECRET_FILE];
  if (file === undefined || file === '') return undefined;
  const hint = `check the file that ${SECRET_FILE} names`;
  let secret: string;
  try {
    secret = Buffer.from(withoutMark(readSource(file).bytes))
      .toString('utf8')
      .trim();
  } catch (cause) {
    // The value is not shown, because somebody may have put the secret itself there.
    throw new AttestError('LOGIN_UNAVAILABLE', 'the client secret cannot be read', { hint, cause });
  }
  if (secret === '') throw new AttestError('LOGIN_UNAVAILABLE', 'the client secret is empty', { hint });
  return secret;
}

/** Every signed file needs the keys, and years of keys take megabytes. So the same bytes are parsed only once. */
let last: { readonly bytes: Uint8Array; readonly keyring: Keyring } | undefined;

/** The keys in an issuer's file. @throws {AttestError} TOKEN_KEYS @throws {EngineError} INPUT_UNREADABLE | INPUT_TOO_LARGE */
export function storedKeyring(file: string): Keyring {
  const { bytes } = readSource(file);
  if (last === undefined || Buffer.compare(last.bytes, bytes) !== 0)
    last = { bytes, keyring: naming(file, () => fixedKeyring(withoutMark(bytes))) };
  return last.keyring;
}

/**
 * Adds the keys that an issuer publishes now to its file, so that signatures can be verified long after their key is gone. A missing file
 * is created. Returns the number of new keys.
 * @throws {AttestError} TOKEN_KEYS @throws {EngineError} INPUT_UNREADABLE | INPUT_TOO_LARGE
 */
export function storeKeys(file: string, published: Uint8Array): number {
  const exists = existsSync(file);
  // A damaged file is reported under its name, and is never overwritten.
  if (exists) storedKeyring(file);
  const { text, added } = mergeJwks(exists ? withoutMark(readSource(file).bytes) : undefined, published);
  if (added > 0) writeOutputFile(file, text);
  return added;
}

function naming(file: string, read: () => Keyring): Keyring {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof AttestError)) throw cause;
    throw new AttestError('TOKEN_KEYS', `${JSON.stringify(file)}: ${cause.message}`, {
      cause,
      hint: 'repair the file as {"keys": […]} with public keys only; keep the old keys, because earlier signatures need them',
    });
  }
}

/** The keys for checking a login before a server has vouched for it. Undefined if the Project needs no vouchers. */
export function keysBeforeVoucher(project: Project): Keyring | undefined {
  const issuer = loginIssuer(project);
  return issuer && !issuer.jwks ? publishedKeyring(project, issuer) : undefined;
}
