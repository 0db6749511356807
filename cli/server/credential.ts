// SPDX-License-Identifier: Apache-2.0
// Chooses how the caller proves to a server who they are, and makes the header Authorization of each request.
import { randomBytes } from 'node:crypto';
import {
  bodyDigest,
  isRead,
  loginPrefix,
  READ_VALID_MS,
  REQUEST_NAMESPACE,
  requestMessage,
  signatureHeader,
} from '../../attest/requests/index.ts';
import { readPublicKey } from '../../attest/sign/key.ts';
import { githubToken } from '../../attest/sign/keyless/token.ts';
import { isKeyUri } from '../../attest/sign/source.ts';
import { at } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import { addressOfServer, type ServerSettings } from '../../engine/config/server.ts';
import { readSource } from '../../project/files/read.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import { readToken } from '../flags/token.ts';
import type { Io } from '../io.ts';
import { loginToken } from '../sign/login.ts';
import { findSshSigner, type SshSigner } from '../sign/ssh.ts';
import type { ServerRequest } from './server.ts';

/** Returns the header Authorization for a request. */
export type Credential = (request: ServerRequest) => Promise<string>;

export interface CallerContext {
  readonly found: LoadedProject;
  readonly args: Args;
  readonly io: Io;
}

type Recipient = Pick<ServerSettings, 'key' | 'url' | 'service'>;

/** The Service that `install` creates by default. */
const OWN_SERVICE = 'countersign/countersign';
const VARIABLE = 'COUNTERSIGN_ID_TOKEN';
/** A credential is renewed this long before its end, which allows for a server's clock that is ahead. */
const MARGIN_MS = 2 * 60_000;

/**
 * Takes the first of these: a flag, the token of a CI job, an SSH key of a listed person, the login.
 * @throws {UsageError} if the caller has none
 */
export async function chooseCredential(context: CallerContext, server: Recipient): Promise<Credential> {
  const {
    found: { project },
    args,
    io,
  } = context;
  const serverKey = readPublicKey(server.key).publicKeyDer;
  const login = bearer(() => serverLogin(context, server));
  const [name, keyFile] = [args.text('id-token'), args.text('key')];
  // A file is read each time, so that a job can renew a token that expires.
  if (name !== undefined) return givenToken(name, server, io);
  if (keyFile === undefined && args.has('login')) return login;
  const named = keyFile === undefined ? undefined : await findSshSigner(project, io, keyFile);
  if (named !== undefined) {
    const signed = signing(named, serverKey, io);
    // A bot's key would hide the person who has started the job, who could then approve the change.
    return (request) => ((asksForChange(request) && jobCredential(context, server)) || signed)(request);
  }
  // Another kind of key, in a file or in a KMS, signs only statements. The request then needs one of the other credentials.
  if (keyFile !== undefined && !isKeyUri(keyFile)) readSource(keyFile);
  const job = jobCredential(context, server);
  if (job !== undefined) return job;
  const own = await findSshSigner(project, io);
  if (own !== undefined) return signing(own, serverKey, io);
  if (project.login !== undefined) return login;
  throw new UsageError(
    'the server must know who asks, but the Project lists none of your SSH keys, and there is no id token',
    `load your key with ssh-add, or name it with --key FILE; countersign protect adds people; a CI job sets ${VARIABLE}`,
  );
}

/** Anybody who can edit a checkout chooses the address in its Project, but controls neither this machine nor the default Service. */
const isOwnAddress = (address: string): boolean =>
  address === OWN_SERVICE || URL.parse(address)?.hostname === '127.0.0.1';

/** The person's id token for requests, which is worthless at another address. Rejects as `loginToken` does */
export function serverLogin(context: CallerContext, server: Recipient): Promise<string> {
  const [{ publicKeyDer }, address] = [readPublicKey(server.key), addressOfServer(server)];
  return loginToken(context, loginPrefix(publicKeyDer, isOwnAddress(address) ? '' : address));
}

const asksForChange = ({ path, body }: ServerRequest): boolean =>
  body !== undefined && /^\/v1\/(?:changes|check)(?:\?|$)/.test(path);

const bearer =
  (token: () => Promise<string>): Credential =>
  async () =>
    `Bearer ${await token()}`;

const claimOf = (token: string, name: string): unknown =>
  at(parseStrict(Buffer.from(token.split('.')[1] ?? '', 'base64url'))?.value, name);

/** Sends a job's token only to the address in its audience, which the job has chosen. Any other recipient could use it at the real server. */
function givenToken(name: string, server: Recipient, io: Io): Credential {
  const address = addressOfServer(server);
  return bearer(async () => {
    const token = readToken(name, io);
    const [audience] = [claimOf(token, 'aud')].flat();
    if (isOwnAddress(address) || (typeof audience === 'string' && audience.endsWith(`@${address}`)))
      return token;
    throw new UsageError(
      `the id token is not for ${JSON.stringify(address)}, which the Project names as its server, so nothing was sent`,
      `if that is your server, let the job request its token with the audience ${JSON.stringify(`AUDIENCE@${address}`)}, where AUDIENCE is that of the issuer`,
    );
  });
}

function jobCredential({ found, io }: CallerContext, server: Recipient): Credential | undefined {
  if (io.env[VARIABLE]) return givenToken(VARIABLE, server, io);
  const [url, secret] = [io.env['ACTIONS_ID_TOKEN_REQUEST_URL'], io.env['ACTIONS_ID_TOKEN_REQUEST_TOKEN']];
  const audience = found.project.issuers?.find(({ kind }) => kind === 'github')?.audience;
  if (!url || !secret || audience === undefined) return undefined;
  // The Project also names the address that gets the token, so a checked-out file must not obtain one for a cloud or a vault.
  if (!/countersign/i.test(audience))
    throw new UsageError(
      `the audience ${JSON.stringify(audience)} in the Project may be that of another service, so no token is requested from GitHub`,
      `choose an audience with "countersign" in it, or request the token in a step and set ${VARIABLE}`,
    );
  let last: { readonly token: string; readonly untilMs: number } | undefined;
  return bearer(async () => {
    if (last === undefined || io.now().getTime() >= last.untilMs) {
      const token = await githubToken(url, secret, `${audience}@${addressOfServer(server)}`);
      const expires = claimOf(token, 'exp');
      last = { token, untilMs: typeof expires === 'number' ? expires * 1_000 - MARGIN_MS : 0 };
    }
    return last.token;
  });
}

/** Signs each request that changes something. The signature of a read is reused, so that a hardware key is not touched at each poll. */
function signing(signer: SshSigner, serverKey: Uint8Array, io: Io): Credential {
  const reads = new Map<string, { readonly header: string; readonly untilMs: number }>();
  return async ({ path, body }) => {
    const request = { method: body === undefined ? 'GET' : 'POST', path, digest: bodyDigest(body) };
    const [id, nowMs] = [JSON.stringify(request), io.now().getTime()];
    const known = reads.get(id);
    if (known !== undefined && nowMs < known.untilMs) return known.header;
    const fields = {
      ...request,
      serverKey,
      time: Math.floor(nowMs / 1_000),
      nonce: randomBytes(16).toString('hex'),
    };
    const header = signatureHeader(fields, await signer.sign(requestMessage(fields), REQUEST_NAMESPACE));
    if (isRead(request)) reads.set(id, { header, untilMs: nowMs + READ_VALID_MS - MARGIN_MS });
    return header;
  };
}
