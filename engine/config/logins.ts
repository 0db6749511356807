// SPDX-License-Identifier: Apache-2.0
// Finds the person behind a login: a listed person by identity or verified address, or an unlisted member of one of the provider's groups.
// One human must never get two names, so a login that could be a second name of a listed person belongs to nobody.
import { at, type Fields, textAt, textsAt } from '../../base/json/fields.ts';
import {
  type LoginRule,
  mailboxOf,
  type PeopleSettings,
  type Person,
  personOfIdentity,
  providerGroups,
} from './people.ts';

/** The claims of a verified login that name its person. */
export interface LoginFacts {
  readonly issuer: string;
  readonly subject: string;
  /** The address, if the provider has verified it. */
  readonly email?: string;
  /** The groups of the provider that `login.groups` maps. */
  readonly groups?: readonly string[];
}

type LoginSettings = Pick<PeopleSettings, 'people' | 'login'>;

/** An address in lower case. Only ASCII is accepted, because other letters can look alike or become ASCII in lower case. */
export const addressOf = (text: string | undefined): string | undefined =>
  text !== undefined && text.length <= 254 && /^[!-?A-~]+@[!-?A-~]+$/.test(text)
    ? text.toLowerCase()
    : undefined;

/** Whether unlisted members of the provider's groups are named by their address. */
export const namesByAddress = (login: LoginRule | undefined): boolean =>
  login?.groups !== undefined && login.groups.names !== 'subject';

const usesAddresses = ({ people = [], login }: LoginSettings): boolean =>
  namesByAddress(login) || people.some(({ email }) => email !== undefined);

/** The scopes that a login requests besides `openid`. */
export const loginScopes = (settings: LoginSettings): readonly string[] => [
  ...new Set([...(usesAddresses(settings) ? ['email'] : []), ...(settings.login?.scopes ?? [])]),
];

/** Picks the claims that the Project uses from a verified token of the login's issuer. */
export function loginFacts(
  settings: LoginSettings,
  { issuer, subject, claims }: { readonly issuer: string; readonly subject: string; readonly claims: Fields },
): LoginFacts {
  const isVerified = usesAddresses(settings) && at(claims, 'email_verified') === true;
  const email = isVerified ? addressOf(textAt(claims, 'email')) : undefined;
  const { claim = 'groups', map = {} } = settings.login?.groups ?? {};
  const stated = [textAt(claims, claim), ...textsAt(claims, claim)];
  const groups = Object.keys(map).filter((group) => stated.includes(group));
  return { issuer, subject, ...(email && { email }), ...(groups.length > 0 && { groups }) };
}

/** The groups of the Project that a login has through the groups of the provider. */
export const mappedGroups = (
  login: LoginRule | undefined,
  { groups = [] }: LoginFacts,
): readonly string[] => [
  ...new Set(
    Object.entries(login?.groups?.map ?? {}).flatMap(([name, own]) => (groups.includes(name) ? own : [])),
  ),
];

/** The listed person with this address, which `addressOf` has read. */
export const personOfAddress = (people: readonly Person[], address: string | undefined): Person | undefined =>
  people.find(({ email }) => email !== undefined && email.toLowerCase() === address);

/** The name of somebody who is not listed. */
export const unlistedName = (login: LoginRule | undefined, { issuer, subject, email }: LoginFacts): string =>
  namesByAddress(login) && email !== undefined ? mailboxOf(email) : `${issuer} ${subject}`;

/** Whether an unlisted address is another spelling of a listed one, or is the name of a person or a group. */
export function resemblesListed({ people = [], login }: LoginSettings, address: string): boolean {
  const names = people.flatMap(({ name, groups = [], email = '' }) => [name, ...groups, mailboxOf(email)]);
  return [...names, ...providerGroups(login)].includes(mailboxOf(address));
}

/** The person behind a login, with the groups that the provider gives them, or the reason why there is none. */
export function personOfLogin(settings: LoginSettings, facts: LoginFacts): Person | string {
  const { people = [], login } = settings;
  const { issuer, subject, email } = facts;
  const groups = mappedGroups(login, facts);
  const listed = personOfIdentity(people, facts) ?? personOfAddress(people, email);
  if (listed !== undefined)
    return groups.length === 0
      ? listed
      : { ...listed, groups: [...new Set([...(listed.groups ?? []), ...groups])] };
  const nobody = `login ${JSON.stringify(subject)} of ${JSON.stringify(issuer)} belongs to no person in the Project`;
  const lacksAddress = email === undefined && usesAddresses(settings);
  // A person can ask for a token without their address, and would then have a second name.
  if (lacksAddress && (groups.length === 0 || namesByAddress(login)))
    return `${nobody}, and its token has no verified address`;
  if (groups.length === 0)
    return login?.groups === undefined ? nobody : `${nobody}, and its token names no group of login.groups`;
  if (email !== undefined && resemblesListed(settings, email))
    return `${nobody}, and its address ${JSON.stringify(email)} could be mistaken for a listed person or group`;
  return { name: unlistedName(login, facts), groups, ...(email && { email }) };
}
