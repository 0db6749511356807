// SPDX-License-Identifier: Apache-2.0
// Lists who has which authority under a Project, as short facts: approvers, deployers, quorums, keys and logins. The difference between two
// such lists tells people what a change of the Project means.
import { hash } from 'node:crypto';
import { at, textAt, textsAt } from '../../base/json/fields.ts';
import { bytewise } from '../../base/text.ts';
import { isProtected } from './delivery.ts';
import { membersOf, type Person } from './people.ts';
import type { Project } from './project.ts';
import type { Environment } from './sections.ts';

/** The facts of a Project, sorted. */
export function authorityOf(project: Project): readonly string[] {
  const { environments, people = [], trust, waivers, login, issuers = [] } = project;
  const ownedKeys = new Set(people.flatMap(({ keys = [] }) => keys));
  const named = namesIn(people);
  const keys = Map.groupBy(trust?.keys ?? [], (key) => textAt(key, 'name') ?? '');
  const facts = [
    ...environments.flatMap((one) => environmentFacts(named, one).map((fact) => `${fact} in ${one.name}`)),
    ...named(waivers?.from).map((who) => `approver of waivers ${who}`),
    ...people.flatMap((person) => credentialsOf(keys, person).map((one) => `${one} of ${person.name}`)),
    ...(trust?.keys ?? [])
      .filter((key) => !ownedKeys.has(textAt(key, 'name') ?? ''))
      .map(
        (key) => `key ${keyDigest(key)} named ${textAt(key, 'name')} for ${textsAt(key, 'uses').join(', ')}`,
      ),
    ...issuers.map(
      ({ name, issuer, jwks }) =>
        `issuer ${name} at ${issuer} with the keys of ${textAt(jwks, 'url') ?? textAt(jwks, 'file')?.replace(/.*[\\/]/, '') ?? 'its discovery'}`,
    ),
    ...(login === undefined ? [] : [`login at ${login.issuer}`]),
    ...Object.entries(login?.groups?.map ?? {}).flatMap(([theirs, ours]) =>
      ours.map((group) => `group ${theirs} of the login as ${group}`),
    ),
  ];
  return [...new Set(facts)].sort(bytewise);
}

/** The facts that were added (`+`) and removed (`-`). */
export function authorityChanges(before: readonly string[], after: readonly string[]): readonly string[] {
  const [had, has] = [new Set(before), new Set(after)];
  return [
    ...after.filter((fact) => !had.has(fact)).map((fact) => `+ ${fact}`),
    ...before.filter((fact) => !has.has(fact)).map((fact) => `- ${fact}`),
  ];
}

function environmentFacts(named: ReturnType<typeof namesIn>, environment: Environment): readonly string[] {
  const { approvals = [], deployers, breakGlass, namespaces = [], enforceRecord = 'deny' } = environment;
  const mode =
    typeof enforceRecord === 'string'
      ? enforceRecord
      : `${enforceRecord.mode} until ${enforceRecord.denyFrom ?? 'further notice'}`;
  return [
    ...(isProtected(environment)
      ? [`protection (${mode})`, ...namespaces.map((name) => `namespace ${name}`)]
      : []),
    ...approvals.flatMap(({ role, count, from, lifts }) => [
      lifts ? `exception to ${lifts.join(' and ')} by ${count} as ${role}` : `quorum of ${count} as ${role}`,
      ...named(from).map((who) => `${role === 'approver' ? role : `approver (${role})`} ${who}`),
    ]),
    ...(deployers ?? (isProtected(environment) ? ['*'] : [])).flatMap((one) =>
      (typeof one === 'string' ? named([one]) : [`${one.issuer}:${one.project}`]).map(
        (who) => `deployer ${who}`,
      ),
    ),
    ...named(breakGlass?.from).map((who) => `break-glass for ${who}`),
  ];
}

/** The people behind these names. A name without listed people, such as a group of the login, stands for itself. */
function namesIn(people: readonly Person[]): (names?: readonly string[]) => readonly string[] {
  const members = membersOf(people);
  return (names = []) => names.flatMap((name) => members.get(name)?.map((person) => person.name) ?? name);
}

function credentialsOf(
  trusted: ReadonlyMap<string, readonly unknown[]>,
  { keys = [], email, identities = [] }: Person,
): readonly string[] {
  const own = keys.flatMap((name) => trusted.get(name) ?? []);
  return [
    ...own.map((key) => `key ${keyDigest(key)}`),
    ...(email === undefined ? [] : [`e-mail address ${email}`]),
    ...identities.map(({ issuer, subject }) => `account ${subject} at ${issuer}`),
  ];
}

/** The fingerprint of a key under `trust.keys`. For an SSH key it is the one that `ssh-keygen -l` prints. */
function keyDigest(key: unknown): string {
  const text = String(at(key, 'publicKey'));
  const encoded = text.includes('-----')
    ? text.replace(/-----[^-]+-----/g, '')
    : (text.split(/\s+/)[1] ?? text);
  return `SHA256:${hash('sha256', Buffer.from(encoded, 'base64'), 'base64').replace(/=+$/, '')}`;
}
