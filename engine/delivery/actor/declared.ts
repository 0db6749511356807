// SPDX-License-Identifier: Apache-2.0
// Finds the entries of the Project that apply to the user of a request. `deliverers` lists the users that apply approved objects, and
// `derived` lists the operators whose writes need no record.
import type {
  Deliverer,
  DerivedWrites,
  EnvironmentDelivery,
  ProjectDelivery,
} from '../../config/delivery.ts';
import { type OnCall, onCallIn } from '../../config/on_call.ts';
import type { UserInfo } from './request.ts';
import { isGitopsTool, STANDARD_USERS } from './tools.ts';

/** The entries of a Project that name users. */
export type DeclaredActors = Pick<ProjectDelivery, 'deliverers' | 'derived'>;

/** The deliverers and operators of a Project. Undefined if the Project has none of `require`, `deliverers` and `derived`. */
export function declaredActorsOf({
  deliverers,
  derived,
  environments = [],
}: ProjectDelivery & { readonly environments?: readonly EnvironmentDelivery[] }): DeclaredActors | undefined {
  const isUsed = (deliverers ?? derived ?? environments.find(({ require }) => require)) !== undefined;
  return isUsed ? { ...(deliverers && { deliverers }), ...(derived && { derived }) } : undefined;
}

/** The exact user names of a deliverer. Without `users`, Flux and Argo CD have those of their standard installation. */
export const usersOfDeliverer = ({ users, tools = [] }: Deliverer): readonly string[] =>
  users ?? tools.filter(isGitopsTool).flatMap((tool) => STANDARD_USERS[tool]);

/** An entry that is limited to some environments does not apply to a request without an environment. */
export const appliesIn = (
  { environments }: Deliverer | DerivedWrites,
  environment: string | undefined,
): boolean => environments === undefined || (environment !== undefined && environments.includes(environment));

/** The deliverers of an environment that name the user or one of its groups. */
export const deliverersOf = (
  { username, groups }: UserInfo,
  { deliverers = [] }: ProjectDelivery,
  environment: string | undefined,
): readonly Deliverer[] =>
  deliverers.filter(
    (one) =>
      appliesIn(one, environment) &&
      (usersOfDeliverer(one).includes(username) ||
        (one.groups?.some((group) => groups.includes(group)) ?? false)),
  );

/** The entries of `onCall` in an environment that name the user or one of its groups. */
export const onCallOf = (
  { username, groups }: UserInfo,
  project: ProjectDelivery,
  environment: EnvironmentDelivery & { readonly name: string },
): readonly OnCall[] =>
  onCallIn(environment, project).filter(
    (one) => one.users?.includes(username) || one.groups?.some((group) => groups.includes(group)),
  );

/** The entries of `derived` for a user in an environment. */
export const derivedOf = (
  username: string,
  { derived = [] }: ProjectDelivery,
  environment: string | undefined,
): readonly DerivedWrites[] => derived.filter((one) => one.user === username && appliesIn(one, environment));

/** A kind as `derived` writes it: `Secret` in the core group, else `apps/Deployment`. */
export const kindName = (group: string, kind: string): string => (group === '' ? kind : `${group}/${kind}`);
