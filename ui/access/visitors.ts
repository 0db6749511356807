// SPDX-License-Identifier: Apache-2.0
// Turns a session of the web UI into a visitor with a name and roles. Nothing is cached, so a change of the Project counts from the next
// request.
import { membersOf } from '../../engine/approvals/index.ts';
import { mappedGroups, personOfLogin } from '../../engine/config/logins.ts';
import type { Person } from '../../engine/config/people.ts';
import type { Project } from '../../engine/config/project.ts';
import { loginIssuer } from '../../project/people/standing.ts';
import type { Visitor } from '../site/index.ts';
import { clusterUserOf, rolesOf } from './roles.ts';
import type { BrowserSession, LoginIdentity } from './sessions.ts';

/** Whether the Project still trusts the provider of a login. */
export const isTrusted = ({ issuer }: LoginIdentity, project: Project | undefined): boolean =>
  project !== undefined && issuer === loginIssuer(project)?.issuer;

export function personOf(identity: LoginIdentity, project: Project | undefined): Person | undefined {
  const person = project && isTrusted(identity, project) ? personOfLogin(project, identity) : undefined;
  return typeof person === 'string' ? undefined : person;
}

/**
 * Returns undefined if the Project does not know the person of the login, or gives them no role. A session without an identity comes from
 * the one-time address that `serve` prints: it sees everything, and signs nothing.
 */
export function visitorOf(session: BrowserSession, project: Project | undefined): Visitor | undefined {
  const { identity, formToken } = session;
  if (identity === undefined)
    return {
      how: 'local',
      name: 'local viewer',
      scope: 'all',
      approves: [],
      isAdministrator: true,
      formToken,
    };
  const person = personOf(identity, project);
  const roles = project && person && rolesOf(project, person);
  if (person === undefined || roles === undefined) return undefined;
  const clusterUser = clusterUserOf(project?.ui?.clusterUser, identity.claims);
  const { name } = person;
  const groups = mappedGroups(project?.login, identity);
  const member = groups.length > 0 && { groups, alsoNamed: (identity.groups ?? []).map(membersOf) };
  return {
    how: 'login',
    name,
    person: name,
    ...member,
    ...roles,
    formToken,
    ...(clusterUser && { clusterUser }),
  };
}
