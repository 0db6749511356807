// SPDX-License-Identifier: Apache-2.0
// Reads the number and the public SSH keys of an account in GitLab or GitHub.
import { at, textAt } from '../../base/json/fields.ts';
import { malformedResponse, optionalTime, requiredText, requiredUser } from './approvals.ts';
import { type ForgeAccess, type ForgeClient, openForge } from './client.ts';

/** An account, as its forge describes it now. */
export interface ForgeAccount {
  /** Its number. Unlike the user name, the number never passes to somebody else. */
  readonly subject: string;
  /** False if the account is blocked, or belongs to an organisation or a bot. */
  readonly isActivePerson: boolean;
  /** Its keys for authentication and for signing. Nothing has checked their format. */
  readonly keys: readonly { readonly line: string; readonly expires?: string }[];
}

/** Returns undefined if no account has this user name. Rejects with {AttestError} FORGE_UNAVAILABLE | FORGE_REFUSED */
export const readAccount = (access: ForgeAccess, username: string): Promise<ForgeAccount | undefined> =>
  (access.kind === 'gitlab' ? gitlabAccount : githubAccount)(openForge(access), username.toLowerCase());

/** @see https://docs.gitlab.com/api/user_keys/ */
async function gitlabAccount(client: ForgeClient, username: string): Promise<ForgeAccount | undefined> {
  const users = await client.one(`users?username=${encodeURIComponent(username)}`);
  if (!Array.isArray(users)) throw malformedResponse('a list is missing');
  const user: unknown = users.find((one) => textAt(one, 'username')?.toLowerCase() === username);
  if (user === undefined) return undefined;
  const { subject } = requiredUser(user, 'username');
  const keys = (await client.all(`users/${subject}/keys`)).map((key) => {
    const expires = optionalTime(key, 'expires_at');
    return { line: requiredText(key, 'key'), ...(expires === undefined ? {} : { expires }) };
  });
  return { subject, isActivePerson: textAt(user, 'state') === 'active' && at(user, 'bot') !== true, keys };
}

/** @see https://docs.github.com/rest/users/keys and https://docs.github.com/rest/users/ssh-signing-keys */
async function githubAccount(client: ForgeClient, username: string): Promise<ForgeAccount | undefined> {
  const path = `users/${encodeURIComponent(username)}`;
  const user = await client.find(path);
  if (user === undefined) return undefined;
  const { subject } = requiredUser(user, 'login');
  if (textAt(user, 'type') !== 'User') return { subject, isActivePerson: false, keys: [] };
  const keys = [...(await client.all(`${path}/keys`)), ...(await client.all(`${path}/ssh_signing_keys`))];
  return { subject, isActivePerson: true, keys: keys.map((key) => ({ line: requiredText(key, 'key') })) };
}
