// SPDX-License-Identifier: Apache-2.0
// For `countersign explain`: names the people of the Project who may let a denied change through.

import { at, textsAt } from '../../base/json/fields.ts';
import { membersOf } from '../../engine/approvals/signatories.ts';
import type { Person } from '../../engine/config/people.ts';
import type { Environment, Project } from '../../engine/config/project.ts';

/** The people whose key or login the Project accepts for this use in this environment. */
export function peopleWhoCanSign(
  project: Project,
  { name: environment }: Environment,
  use: string,
): readonly string[] {
  const { people = [], trust, login } = project;
  const isFor = (one: unknown): boolean => {
    const environments = textsAt(one, 'environments');
    return (
      textsAt(one, 'uses').includes(use) && (environments.includes('*') || environments.includes(environment))
    );
  };
  const keys = (trust?.keys ?? []).filter(isFor).map((key) => at(key, 'name'));
  const canSign = ({ keys: own = [], identities = [], email }: Person): boolean =>
    own.some((key) => keys.includes(key)) || ((identities.length > 0 || email !== undefined) && isFor(login));
  const groups = isFor(login) ? Object.keys(login?.groups?.map ?? {}) : [];
  return [...people.filter(canSign).map(({ name }) => name), ...groups.map(membersOf)];
}

/** Names as a sentence has them: `alice, bob or carol`. */
export function orList(names: readonly string[]): string {
  if (names.length === 0) return 'nobody';
  return names.length === 1 ? String(names[0]) : `${names.slice(0, -1).join(', ')} or ${names.at(-1)}`;
}
