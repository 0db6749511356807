// SPDX-License-Identifier: Apache-2.0
// Lists the people who can sign a statement today, for commands and the web UI. An approval rule may name a person whose key has expired or
// is not trusted for this use.
import type { KeyUse, Trust, TrustedKey } from '../../attest/trust/index.ts';
import { isAmong } from '../config/people.ts';
import type { Project } from '../config/project.ts';

/** A person and their valid means of signing. `by` is empty if the person cannot sign. */
export interface Signatory {
  readonly name: string;
  readonly by: readonly ('key' | 'login')[];
}

export interface SignerConditions {
  /** People and groups. Absent: every person. */
  readonly from?: readonly string[] | undefined;
  /** The purposes, such as `approval`, of which a key or login must be trusted for at least one. */
  readonly uses: readonly KeyUse[];
  readonly environment: string;
  readonly now: Date;
}

/** The people in `from`, in the order of the Project, and then the provider's groups, each with the means of signing that are trusted now. */
export function signatoriesOf(
  { people = [], login, issuers = [] }: Project,
  trust: Trust,
  { from, uses, environment, now }: SignerConditions,
): readonly Signatory[] {
  const covers = (scope: {
    readonly uses: readonly string[];
    readonly environments: readonly string[];
  }): boolean =>
    uses.some((use) => scope.uses.includes(use)) &&
    scope.environments.some((name) => name === environment || name === '*');
  const keys = trust.keys.filter((key) => covers(key) && isValid(key, now.getTime())).map(({ name }) => name);
  const issuer =
    login !== undefined && covers(login)
      ? issuers.find(({ name }) => name === login.issuer)?.issuer
      : undefined;
  const listed = people
    .filter((person) => from === undefined || isAmong(person, from))
    .map(({ name, keys: own = [], identities = [], email }) => ({
      name,
      by: [
        ...(own.some((key) => keys.includes(key)) ? (['key'] as const) : []),
        ...(identities.some((one) => one.issuer === issuer) || (issuer && email) ? (['login'] as const) : []),
      ],
    }));
  const members = groupsAmong(login, from).map(
    (name): Signatory => ({ name, by: issuer === undefined ? [] : ['login'] }),
  );
  return [...listed, ...members];
}

const MEMBERS = 'members of ';

/** The name that stands for all members of one of the provider's groups in a list of people. */
export const membersOf = (group: string): string => MEMBERS + group;

const groupsAmong = (login: Project['login'], from: readonly string[] | undefined): readonly string[] =>
  Object.entries(login?.groups?.map ?? {})
    .filter(([, groups]) => from === undefined || groups.some((group) => from.includes(group)))
    .map(([group]) => membersOf(group));

/** The names of the people and of the provider's groups that `from` covers, except those in `without`. */
export const namesAmong = (
  { people = [], login }: Project,
  from: readonly string[],
  without: readonly string[] = [],
): readonly string[] => [
  ...people.filter((one) => isAmong(one, from) && !without.includes(one.name)).map(({ name }) => name),
  ...groupsAmong(login, from),
];

/** Whether a list of names can supply this many people. A group of the provider can supply any number. */
export const areEnough = (names: readonly string[], count: number): boolean =>
  names.length >= count || names.some((name) => name.startsWith(MEMBERS));

const isValid = ({ notBefore, notAfter, revokedAt }: TrustedKey, time: number): boolean =>
  (notBefore === undefined || time >= Date.parse(notBefore)) &&
  (notAfter === undefined || time <= Date.parse(notAfter)) &&
  (revokedAt === undefined || time < Date.parse(revokedAt));
