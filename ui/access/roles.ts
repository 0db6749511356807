// SPDX-License-Identifier: Apache-2.0
// Derives the roles of a person in the web UI from the Project, and maps a login to a Kubernetes user. A person whom no rule names sees
// nothing.
import { at, type Fields, textAt, textsAt } from '../../base/json/fields.ts';
import { isAmong, type Person } from '../../engine/config/people.ts';
import type { Project } from '../../engine/config/project.ts';
import { mayRead } from '../../engine/config/readers.ts';
import { type ClusterUserRule, RESERVED_PREFIX } from '../../engine/config/ui.ts';
import type { Scope, Visitor } from '../site/index.ts';

export type Roles = Pick<Visitor, 'scope' | 'approves' | 'isAdministrator'>;

/** `scope` is the environments that a person may see, and `approves` those in which they may sign. Undefined if they have no role. */
export function rolesOf(project: Project, person: Person): Roles | undefined {
  const { ui = {}, environments, waivers } = project;
  const isAdministrator = isAmong(person, ui.administrators ?? []);
  const waives = isAmong(person, waivers?.from ?? []);
  const approves = environments
    .filter(({ approvals = [] }) => waives || approvals.some(({ from }) => isAmong(person, from)))
    .map(({ name }) => name);
  const views = (ui.viewers ?? []).filter(({ from }) => isAmong(person, from));
  const reads = environments.filter((one) => mayRead(project, one, { person, oidc: [] }));
  const scope = isAdministrator
    ? 'all'
    : scopeOfRules([...views, { environments: reads.map(({ name }) => name) }]);
  return scope !== 'all' && scope.length === 0 ? undefined : { scope, approves, isAdministrator };
}

/** The union of the environments that the rules name. */
export function scopeOfRules(rules: readonly { readonly environments: readonly string[] }[]): Scope {
  const names = new Set(rules.flatMap(({ environments }) => environments));
  return names.has('*') ? 'all' : [...names];
}

/** Picks the claims that `ui.clusterUser` maps. As in Kubernetes, an email address that the provider marks as unverified is ignored. */
export function clusterClaims(rule: ClusterUserRule | undefined, claims: Fields): Fields {
  if (rule === undefined) return {};
  if (rule.username.claim === 'email' && (at(claims, 'email_verified') ?? true) !== true) return {};
  const names = [rule.username.claim, rule.groups?.claim];
  return Object.fromEntries(Object.entries(claims).filter(([name]) => names.includes(name)));
}

/** The user and groups for a SubjectAccessReview. A provider must not be able to name `system:masters`, so reserved names are dropped. */
export function clusterUserOf(rule: ClusterUserRule | undefined, claims: Fields): Visitor['clusterUser'] {
  const name = rule && textAt(claims, rule.username.claim);
  if (rule === undefined || name === undefined) return undefined;
  const user = rule.username.prefix + name;
  if (user.startsWith(RESERVED_PREFIX)) return undefined;
  if (rule.groups === undefined) return { user, groups: [] };
  const { claim, prefix } = rule.groups;
  const only = textAt(claims, claim);
  const groups = (only === undefined ? textsAt(claims, claim) : [only]).map((group) => prefix + group);
  return { user, groups: groups.filter((group) => !group.startsWith(RESERVED_PREFIX)) };
}
