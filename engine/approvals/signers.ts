// SPDX-License-Identifier: Apache-2.0
// Compares the signers of statements with the rules of a Project, and with each other. A signer by login need not be listed under `people`.
import { isAmong, type Person } from '../config/people.ts';

/** The person who signed a statement. */
export interface Signer {
  readonly person: string;
  /** The groups of the Project that the provider gave the signer in this signature's token. */
  readonly groups?: readonly string[];
  /** The subject of the login, unless the Project lists it. It stays the same when an address changes. */
  readonly account?: string;
}

/** Whether a signer is in a list of people and groups. */
export const isSignerAmong = (
  { person, groups = [] }: Signer,
  people: readonly Person[],
  from: readonly string[],
): boolean =>
  groups.some((group) => from.includes(group)) ||
  people.some((one) => one.name === person && isAmong(one, from));

/** Whether two signatures are by one human. */
export const isSameSigner = (a: Signer, b: Signer): boolean =>
  a.person === b.person || (a.account !== undefined && a.account === b.account);

/** Keeps the signatures of each human under only one name, so that a change of address makes no second person. */
export function underOneName<T extends Signer>(all: readonly T[]): readonly T[] {
  const logins = [
    ...new Map(all.flatMap((one) => (one.account ? [[`${one.person}\n${one.account}`, one]] : []))).values(),
  ];
  const isSecondName = (one: Signer): boolean => {
    // A set visits what is added during its loop, so this follows chains of shared names and accounts.
    const linked = new Set([one]);
    for (const known of linked) for (const other of logins) if (isSameSigner(known, other)) linked.add(other);
    return [...linked].some(({ person }) => person < one.person);
  };
  const second = new Set(logins.filter(isSecondName).map(({ person }) => person));
  return all.filter(({ person }) => !second.has(person));
}
