// SPDX-License-Identifier: Apache-2.0
// Gives approvers and deployers their roles in one environment. Approvers are the group `ENVIRONMENT-approvers`, which `protect` manages.
import type { Deployer } from '../../engine/config/deployers.ts';
import type { ApprovalRule, LoginRule, Person, WaiverRule } from '../../engine/config/people.ts';
import type { Environment, Project } from '../../engine/config/project.ts';
import { nameFrom } from './members.ts';

/** The Project as its file states it. */
export type Settings = Partial<Project> & Pick<Project, 'environments'>;

/** Who gets a role: people of the Project (or jobs), and groups of the login's provider. */
export interface Holders<T = string> {
  readonly listed: readonly T[];
  readonly groups: readonly string[];
}

export interface Roles {
  readonly approvers: Holders;
  readonly need: number;
  /** Whether the command line names the login, an address or a group of the provider. */
  readonly namesLogin: boolean;
  /** Absent: the environment keeps its deployers. */
  readonly deployers?: Holders<Deployer>;
}

/** The role of the approval rule that `protect` writes. Rules with other roles stay as they are. */
export const ROLE = 'approver';

export const approversGroup = ({ name }: Environment): string => `${nameFrom(name) || 'all'}-approvers`;
const deployersGroup = ({ name }: Environment): string => `${nameFrom(name) || 'all'}-deployers`;

/** The settings in which the environment admits only approved changes. */
export function withRoles(settings: Settings, environment: Environment, roles: Roles): Settings {
  const { approvers, deployers } = roles;
  const group = approversGroup(environment);
  const people = settings.people?.map((one) => inGroup(one, group, approvers.listed.includes(one.name)));
  const approving = settings.login && mapped(settings.login, group, approvers.groups);
  const login =
    approving && deployers ? mapped(approving, deployersGroup(environment), deployers.groups) : approving;
  // A Project may keep its login out of an environment on purpose.
  const holders = [...approvers.listed, ...(deployers?.listed ?? [])];
  const needsLogin =
    roles.namesLogin ||
    people?.some(({ name, ssh, keys }) => holders.includes(name) && (ssh ?? keys) === undefined);
  return {
    ...settings,
    environments: settings.environments.map((one) => (one === environment ? protectedBy(one, roles) : one)),
    waivers: waiversWith(settings, group),
    ...(people && { people }),
    ...(login && { login: needsLogin ? countingIn(login, environment) : login }),
  };
}

/** Approvers also grant waivers, unless the Project names others. A login would let them do so in every environment, and SSH keys do not. */
function waiversWith({ waivers, login, environments }: Settings, group: string): WaiverRule {
  if (waivers === undefined) return { from: [group] };
  const isManaged = waivers.from.every((name) => environments.some((one) => approversGroup(one) === name));
  return isManaged && login === undefined
    ? { ...waivers, from: withName(waivers.from, group, true) }
    : waivers;
}

function protectedBy(environment: Environment, { need, deployers }: Roles): Environment {
  const { approvals = [], require = ['policy'], enforceRecord, ...rest } = environment;
  const from = [approversGroup(environment)];
  const rule: ApprovalRule = { role: ROLE, count: need, from };
  const hasRule = approvals.some(({ role }) => role === ROLE);
  // `init` writes `warn` until somebody sets up approvals. A later one, such as the week of warnings of `install`, is a decision.
  const keepsMode = enforceRecord !== undefined && (hasRule || enforceRecord !== 'warn');
  return {
    ...rest,
    require: require.includes('record') ? require : [...require, 'record'],
    implicitDeletes: environment.implicitDeletes ?? 'deny',
    ...(keepsMode && { enforceRecord }),
    ...(deployers && {
      deployers: [...deployers.listed, ...(deployers.groups.length > 0 ? [deployersGroup(environment)] : [])],
    }),
    approvals: hasRule
      ? approvals.map((one) => (one.role === ROLE ? { ...one, ...rule } : one))
      : [...approvals, rule],
    breakGlass: environment.breakGlass ?? { from },
  };
}

const withName = (names: readonly string[], name: string, isWanted: boolean): readonly string[] =>
  isWanted ? [...new Set([...names, name])] : names.filter((one) => one !== name);

function inGroup({ name, groups = [], ...rest }: Person, group: string, isMember: boolean): Person {
  const all = withName(groups, group, isMember);
  return { name, ...(all.length > 0 && { groups: all }), ...rest };
}

/** Fills a group of the Project from exactly these groups of the provider. */
function mapped({ groups, ...login }: LoginRule, group: string, theirs: readonly string[]): LoginRule {
  const before = new Map(Object.entries(groups?.map ?? {}));
  const entries = [...new Set([...before.keys(), ...theirs])]
    .map((name) => [name, withName(before.get(name) ?? [], group, theirs.includes(name))] as const)
    .filter(([, ours]) => ours.length > 0);
  return entries.length === 0 ? login : { ...login, groups: { ...groups, map: Object.fromEntries(entries) } };
}

const countingIn = (login: LoginRule, { name }: Environment): LoginRule =>
  login.environments.includes('*')
    ? login
    : { ...login, environments: withName(login.environments, name, true) };
