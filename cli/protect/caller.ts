// SPDX-License-Identifier: Apache-2.0
// Finds the person who runs `protect`, who is the default deployer. A caller who is also an approver must be recognised as that person.
import { quotedList } from '../../base/text.ts';
import type { PeopleSettings, Person } from '../../engine/config/people.ts';
import { personOfSshKey } from '../../engine/config/ssh.ts';
import { gitOutput } from '../../project/git.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { ownSshKeys } from '../sign/ssh.ts';
import { emailEntry, nameFrom } from './members.ts';
import { ownerOfEmail } from './people.ts';

const gitSetting = (key: string, io: Io): string =>
  gitOutput('.', ['config', '--get', key], io.env)?.trim() ?? '';

/**
 * The caller: a listed person who has one of their SSH keys or their e-mail address, or else a new person.
 * The address comes from Git, and counts only if the Project has a login.
 * @throws {UsageError}
 */
export async function callerIn(settings: PeopleSettings, io: Io): Promise<Person> {
  const { people = [] } = settings;
  const hasLogin = settings.login !== undefined;
  const keys = await ownSshKeys(io);
  const entry = hasLogin ? emailEntry(gitSetting('user.email', io)) : undefined;
  const email = entry?.kind === 'email' ? entry.email : undefined;
  const owners = new Set([
    ...keys.flatMap((key) => personOfSshKey(settings, key, io.now()) ?? []),
    ...(email === undefined ? [] : [ownerOfEmail(people, email) ?? []].flat()),
  ]);
  const [owner, second] = owners;
  if (second !== undefined)
    throw new UsageError(
      `you could be any of ${quotedList([...owners].map(({ name }) => name))}`,
      'name who may ask for changes with --deployers',
    );
  if (owner !== undefined) return email === undefined ? owner : { ...owner, email: owner.email ?? email };
  if (entry !== undefined && email !== undefined) return newPerson({ name: entry.name, email }, people);
  if (hasLogin)
    throw new UsageError(
      'Git has no e-mail address of yours, so you cannot be the deployer',
      'name who may ask for changes, as in --deployers alice@shop.example',
    );
  if (keys.length === 0)
    throw new UsageError(
      'you have no SSH key in an agent or in ~/.ssh, so you cannot be the deployer',
      'create one with ssh-keygen -t ed25519, or name who may ask for changes, as in --deployers gitlab:alice',
    );
  const names = [gitSetting('user.name', io), io.env['USER'], io.env['USERNAME'], 'deployer'];
  const name = names.map((one) => nameFrom(one ?? '')).find(Boolean) ?? '';
  return newPerson({ name, ssh: keys.map(({ line }) => line) }, people);
}

/** A caller who only shares a name with a listed person is neither: one choice would give away a role, the other would allow self-approval. */
function newPerson(person: Person, people: readonly Person[]): Person {
  const { name, email } = person;
  if (!people.some((one) => one.name === name)) return person;
  throw new UsageError(
    `your name is ${name}, but the ${name} of the Project has ${email === undefined ? 'none of your SSH keys' : 'not your e-mail address'}`,
    `if that is you, add --deployers ${name}=${email ?? 'FILE.pub'}; if not, choose another name before the "="`,
  );
}
