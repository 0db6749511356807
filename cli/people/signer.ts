// SPDX-License-Identifier: Apache-2.0
// Chooses what signs a statement: `--key` or `--login`, and with a server by default the user's SSH key or else the login.
import { parseJsonBytes } from '../../base/json/parse.ts';
import { type Person, personOfKey } from '../../engine/config/people.ts';
import { personOfSshKey } from '../../engine/config/ssh.ts';
import { textField } from '../../engine/manifest/index.ts';
import { personOfToken, trustOf } from '../../project/people/standing.ts';
import { UsageError } from '../exit.ts';
import { keyRequest } from '../flags/signing.ts';
import { requiredFlag } from '../flags/values.ts';
import { hasServer, settingsFor } from '../server/find.ts';
import { openKey, signEnvelope, signWithKey } from '../sign/key.ts';
import { logIn } from '../sign/login.ts';
import { findSshSigner, signSshEnvelope, sshKeyIn } from '../sign/ssh.ts';
import type { SigningContext } from './context.ts';

export interface StatementSigner {
  /** Undefined if the person is known only after signing. */
  readonly person?: Person | undefined;
  /** Returns the text of the signed file. */
  sign(statement: Uint8Array): Promise<string>;
}

/** @throws {UsageError} if the user has no means of signing @throws {AttestError} KEY_* | KMS_* */
export async function openStatementSigner(context: SigningContext): Promise<StatementSigner> {
  const { found, args, io } = context;
  const { project } = found;
  if (args.has('login')) return byLogin(context);
  if (!hasServer(project)) requiredFlag(args, 'key');
  if (args.has('key')) return namedKey(context);
  const ssh = await findSshSigner(project, io);
  if (ssh !== undefined) return { person: ssh.person, sign: (statement) => signSshEnvelope(statement, ssh) };
  if (project.login !== undefined) return byLogin(context);
  throw new UsageError(
    'none of your SSH keys belongs to a person in the Project',
    'load your key with ssh-add, name it with --key FILE, or have it added with countersign protect',
  );
}

/** A command with an id has logged in for its requests already, so the person is known. The server verifies each signature itself. */
async function byLogin(context: SigningContext): Promise<StatementSigner> {
  const {
    found: { project },
    environment,
    args,
    isById,
  } = context;
  const sign = (statement: Uint8Array): Promise<string> => logIn(statement, context);
  if (isById !== true || args.has('id-token')) return { sign };
  const { serverLogin } = await import('../server/credential.ts');
  const [, payload = ''] = (await serverLogin(context, settingsFor(project, environment))).split('.');
  const claims = parseJsonBytes(Buffer.from(payload, 'base64url'));
  const [issuer = '', subject = ''] = [textField(claims, 'iss'), textField(claims, 'sub')];
  return { sign, person: personOfToken(project, { issuer, subject, claims }) };
}

async function namedKey({ found: { project }, args, io }: SigningContext): Promise<StatementSigner> {
  const request = keyRequest(args);
  const ssh = sshKeyIn(request.key);
  if (ssh !== undefined)
    return {
      person: personOfSshKey(project, ssh, io.now()),
      sign: (statement) => signWithKey(statement, request, io),
    };
  const { signer } = await openKey(request, io);
  const key = trustOf(project).keys.find(({ id }) => id === signer.keyId);
  const person = key && personOfKey(project.people ?? [], key.name);
  return { person, sign: (statement) => signEnvelope(statement, signer) };
}
