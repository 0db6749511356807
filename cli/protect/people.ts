// SPDX-License-Identifier: Apache-2.0
// Turns accounts, key files and e-mail addresses into the `people` of the Project. Entries with the same name are one person.
import { parseSshKey } from '../../attest/ssh/index.ts';
import { mailboxOf, type Person, personOfIdentity } from '../../engine/config/people.ts';
import { UsageError } from '../exit.ts';
import { hostOf, type Io } from '../io.ts';
import { hostNameOf } from './hosts.ts';
import { fetchAccount, keysInFile } from './keys.ts';
import type { Member, PersonEntry } from './members.ts';

type Entry<Kind> = Extract<PersonEntry, { kind: Kind }>;

/** All people of the Project, and the name that each entry stands for. */
export interface Roster {
  readonly people: readonly Person[];
  readonly names: ReadonlyMap<Member, string>;
}

interface RosterOptions {
  /** Whether pinned accounts are fetched again. */
  readonly isRefresh: boolean;
  /** The issuer of the login. */
  readonly provider: string;
  readonly io: Io;
}

/** Adds the people of the entries to those of the Project. An account that is already pinned needs no request. */
export async function rosterOf(
  listed: readonly Person[],
  members: readonly Member[],
  options: RosterOptions,
): Promise<Roster> {
  let people = listed;
  const names = new Map<Member, string>();
  for (const entry of members.filter((one) => 'isNamed' in one)) {
    if (entry.name === '')
      throw new UsageError(`${JSON.stringify(entry.text)} gives no name`, 'write NAME= before it');
    const person = await personOf(entry, { people, members }, options);
    const before = listed.find(({ name }) => name === person.name);
    if (before !== undefined && !entry.isNamed && waysOf(person) > waysOf(before))
      hostOf(options.io).note(
        `${entry.text} is added to ${person.name}, whom the Project already lists; for another person, write NAME=${entry.text}`,
      );
    people = withPerson(people, person);
    names.set(entry, person.name);
  }
  return { people, names };
}

const waysOf = ({ identities = [], email }: Person): number =>
  identities.length + (email === undefined ? 0 : 1);

/** Replaces the person of this name, or adds the person at the end. */
export const withPerson = (people: readonly Person[], person: Person): readonly Person[] =>
  people.some(({ name }) => name === person.name)
    ? people.map((one) => (one.name === person.name ? person : one))
    : [...people, person];

async function personOf(
  entry: PersonEntry,
  { people, members }: { readonly people: readonly Person[]; readonly members: readonly Member[] },
  options: RosterOptions,
): Promise<Person> {
  if (entry.kind === 'account') return personOfAccount(entry, people, options);
  if (entry.kind === 'email') return personOfEmail(entry, people);
  if (entry.kind === 'login') return personOfSubject(entry, people, options);
  const files = members.flatMap((one) => (one.kind === 'file' && one.name === entry.name ? [one.file] : []));
  return withKeys(named(people, entry.name), files.flatMap(keysInFile), undefined);
}

const named = (people: readonly Person[], name: string): Person =>
  people.find((one) => one.name === name) ?? { name };

/** The person whom the Project lists with this e-mail address, if any. */
export const ownerOfEmail = (people: readonly Person[], address: string): Person | undefined =>
  people.find(({ email }) => email !== undefined && mailboxOf(email) === mailboxOf(address));

function personOfEmail(entry: Entry<'email'>, people: readonly Person[]): Person {
  const owner = ownerOfEmail(people, entry.email);
  if (owner !== undefined) return sameOwner(owner, entry);
  const person = named(people, entry.name);
  if (person.email !== undefined && !entry.isNamed) throw nameTaken(entry, 'e-mail address');
  return { ...person, email: entry.email };
}

function personOfSubject(
  entry: Entry<'login'>,
  people: readonly Person[],
  { provider }: RosterOptions,
): Person {
  const identity = { issuer: provider, subject: entry.subject };
  const owner = personOfIdentity(people, identity);
  if (owner !== undefined) return sameOwner(owner, entry);
  const person = named(people, entry.name);
  return { ...person, identities: [...(person.identities ?? []), identity] };
}

async function personOfAccount(
  entry: Entry<'account'>,
  people: readonly Person[],
  { isRefresh, io }: RosterOptions,
): Promise<Person> {
  const { forge, username } = entry;
  const { issuer } = forge;
  const pinned = people.find(({ identities = [] }) =>
    identities.some((one) => one.issuer === issuer && one.username === username),
  );
  if (pinned?.ssh !== undefined && !isRefresh) return sameOwner(pinned, entry);
  const { subject, keys } = await fetchAccount(forge, username, io);
  const owner = personOfIdentity(people, { issuer, subject });
  if (pinned !== undefined && owner !== pinned)
    throw new UsageError(
      `${JSON.stringify(entry.text)} is now account ${subject}, which is not the pinned account`,
      `somebody else may have taken the user name; if the new account is right, remove the identity of ${pinned.name} from the Project`,
    );
  const person = owner === undefined ? named(people, entry.name) : sameOwner(owner, entry);
  const { identities = [] } = person;
  if (owner === undefined && identities.some((one) => one.issuer === issuer))
    throw nameTaken(entry, `account on ${hostNameOf(issuer)}`);
  const identity = { issuer, subject, username };
  const all =
    owner === undefined
      ? [...identities, identity]
      : identities.map((one) => (one.issuer === issuer && one.subject === subject ? identity : one));
  return withKeys({ ...person, identities: all }, keys, hostNameOf(issuer));
}

/**
 * Replaces the keys that came from one source. The comment of a key names its forge, and all other keys count as keys from files.
 * @param host undefined for files
 */
function withKeys(
  { ssh = [], ...person }: Person,
  keys: readonly string[],
  host: string | undefined,
): Person {
  const hosts = (person.identities ?? []).map(({ issuer }) => hostNameOf(issuer));
  const sourceOf = (line: string): string | undefined => hosts.find((one) => line.endsWith(` ${one}`));
  const kept = ssh.filter((line) => sourceOf(line) !== host || keys.includes(parseSshKey(line).line));
  const added = [...new Set(keys)].filter((key) => !kept.some((line) => parseSshKey(line).line === key));
  const all = [...kept, ...added.map((key) => (host === undefined ? key : `${key} ${host}`))];
  return all.length === 0 ? person : { ...person, ssh: all };
}

function sameOwner(owner: Person, { isNamed, name, text }: PersonEntry): Person {
  if (!isNamed || name === owner.name) return owner;
  throw new UsageError(
    `${JSON.stringify(text)} names somebody whom the Project lists as ${owner.name}`,
    `write ${owner.name}= in place of ${name}=`,
  );
}

const nameTaken = ({ name, text }: PersonEntry, what: string): UsageError =>
  new UsageError(
    `${name} already has another ${what}, so ${JSON.stringify(text)} may be somebody else`,
    `give that person another name, as in ${name}2=${text.replace(/^[^=]*=/, '')}`,
  );
