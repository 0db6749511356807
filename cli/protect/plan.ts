// SPDX-License-Identifier: Apache-2.0
// Computes the settings that a command line of `protect` asks for, from those that the Project states today.
import { isDeepStrictEqual } from 'node:util';
import type { Deployer } from '../../engine/config/deployers.ts';
import { isAmong, providerGroups } from '../../engine/config/people.ts';
import type { Environment } from '../../engine/config/project.ts';
import { UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { callerIn } from './caller.ts';
import { place } from './environment.ts';
import { withGroupsScope, withJobs, withLogin } from './issuers.ts';
import type { Member } from './members.ts';
import { type Roster, rosterOf, withPerson } from './people.ts';
import { type Holders, type Roles, type Settings, withRoles } from './roles.ts';

/** The command line of `protect`, parsed. */
export interface Protection {
  readonly namespaces: readonly string[];
  readonly environment: string | undefined;
  readonly approvers: readonly Member[];
  readonly need: number;
  /** Empty: the environment keeps its deployers, or else the caller becomes one. */
  readonly deployers: readonly Member[];
  readonly login: { readonly url: string; readonly clientId: string } | undefined;
  readonly isRefresh: boolean;
}

/** The new settings, and the name of the protected environment. @throws {UsageError} @throws {AttestError} */
export async function plan(
  stated: Settings,
  wanted: Protection,
  io: Io,
): Promise<{ readonly settings: Settings; readonly name: string }> {
  const { login, isRefresh } = wanted;
  const members = [...wanted.approvers, ...wanted.deployers];
  refuseMisplaced(stated, wanted);
  const withProvider = login === undefined ? stated : await withLogin(stated, login.url, login.clientId);
  const start = members.some(({ kind }) => kind === 'group')
    ? await withGroupsScope(withProvider)
    : withProvider;
  const provider = start.issuers?.find(({ name }) => name === start.login?.issuer)?.issuer ?? '';
  const roster = await rosterOf(start.people ?? [], members, { isRefresh, provider, io });
  const approvers = holdersOf(wanted.approvers, roster, start);
  const { settings, deployers } = deployersOf(
    roster.people.length === 0 ? start : { ...start, people: roster.people },
    wanted.deployers,
    roster,
  );
  const namesLogin =
    login !== undefined || members.some(({ kind }) => ['group', 'email', 'login'].includes(kind));
  const roles: Roles = {
    approvers,
    need: wanted.need,
    namesLogin,
    ...(wanted.deployers.length > 0 && { deployers }),
  };
  const { environment, environments } = place(settings.environments, wanted.namespaces, {
    name: wanted.environment,
    isAlike: (one: Environment) => isDeepStrictEqual(withRoles(settings, one, roles), settings),
  });
  const { name } = environment;
  if (roles.deployers !== undefined || environment.deployers !== undefined)
    return { settings: withRoles({ ...settings, environments }, environment, roles), name };
  const caller = await callerIn(settings, io);
  const people = withPerson(roster.people, caller);
  const byCaller = { ...roles, deployers: { listed: [caller.name], groups: [] } };
  return { settings: withRoles({ ...settings, environments, people }, environment, byCaller), name };
}

/** Refuses entries that cannot work, before any request is sent. */
function refuseMisplaced({ login }: Settings, wanted: Protection): void {
  const project = wanted.approvers.find((one) => one.kind === 'project');
  if (project !== undefined)
    throw new UsageError(
      `${JSON.stringify(project.path)} is a project, and only people approve`,
      'move it to --deployers',
    );
  const members = [...wanted.approvers, ...wanted.deployers];
  const [byLogin] = members.flatMap((one) =>
    one.kind === 'group'
      ? [`group:${one.group}`]
      : one.kind === 'email' || one.kind === 'login'
        ? [one.text]
        : [],
  );
  if (byLogin !== undefined && login === undefined && wanted.login === undefined)
    throw new UsageError(`${JSON.stringify(byLogin)} requires a login`, 'add --login URL --client-id ID');
}

/** The people and the provider's groups in a list. A group of the Project stands for its present members. */
function holdersOf(members: readonly Member[], { people, names }: Roster, { login }: Settings): Holders {
  const listed = members.flatMap((member) => {
    if (member.kind !== 'listed') return names.get(member) ?? [];
    const { name } = member;
    if (providerGroups(login).includes(name))
      throw new UsageError(
        `group ${name} is filled by the provider`,
        "name the provider's group as group:NAME",
      );
    const found = people.filter((one) => isAmong(one, [name])).map((one) => one.name);
    if (found.length > 0) return found;
    throw new UsageError(
      `the Project has no person or group ${JSON.stringify(name)}`,
      `say where the keys are: gitlab:${name}, github:${name} or ${name}=FILE.pub`,
    );
  });
  const groups = members.flatMap((one) => (one.kind === 'group' ? [one.group] : []));
  return { listed: [...new Set(listed)], groups: [...new Set(groups)] };
}

function deployersOf(
  start: Settings,
  members: readonly Member[],
  roster: Roster,
): { readonly settings: Settings; readonly deployers: Holders<Deployer> } {
  const { listed, groups } = holdersOf(members, roster, start);
  const all: Deployer[] = [...listed];
  let settings = start;
  for (const project of members.filter((one) => one.kind === 'project')) {
    const added = withJobs(settings, project);
    settings = added.settings;
    if (!all.some((one) => isDeepStrictEqual(one, added.deployer))) all.push(added.deployer);
  }
  return { settings, deployers: { listed: all, groups } };
}
