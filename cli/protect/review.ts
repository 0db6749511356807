// SPDX-License-Identifier: Apache-2.0
// Examines a protected environment before `protect` writes it: refuses settings under which nothing could be approved, and warns of surprises.

import { parseSshKey } from '../../attest/ssh/index.ts';
import { plural, quotedList } from '../../base/text.ts';
import { requiredRules } from '../../engine/approvals/lifts.ts';
import { assignRoles } from '../../engine/approvals/roles.ts';
import { peopleAmong } from '../../engine/config/deployers.ts';
import { unrecognisedApprovers } from '../../engine/config/job_users.ts';
import { hasDynamicNamespaces, needsCluster, takenFrom } from '../../engine/config/namespaces.ts';
import { isAmong, mayCountAgain, type Person, providerGroups } from '../../engine/config/people.ts';
import type { Environment, ProjectIssuer } from '../../engine/config/project.ts';
import type { Notifier } from '../../project/host.ts';
import { UsageError } from '../exit.ts';
import { approversGroup, ROLE, type Settings } from './roles.ts';

const among = ({ people = [] }: Settings, from: readonly string[]): readonly Person[] =>
  people.filter((one) => isAmong(one, from));

const jobIssuersOf = (
  { issuers = [] }: Settings,
  { deployers = [] }: Environment,
): readonly ProjectIssuer[] =>
  issuers.filter(({ name }) => deployers.some((one) => typeof one !== 'string' && one.issuer === name));

/** @throws {UsageError} if a person cannot sign, or if some deployer's changes could never get their approvals */
export function refuseUnusable(settings: Settings, environment: Environment): void {
  const approvers = among(settings, [approversGroup(environment)]);
  const deployers = among(settings, peopleAmong(environment.deployers));
  // A deployer without a key can still start a job.
  const signers = jobIssuersOf(settings, environment).length > 0 ? approvers : [...approvers, ...deployers];
  const keyless = signers.find((one) => !canSign(one, settings));
  if (keyless !== undefined)
    throw new UsageError(
      `${keyless.name} has no usable SSH key`,
      `have ${keyless.name} add one to their account and run this command again, or add ${keyless.name}=FILE.pub to the list`,
    );
  refuseSharedKey(settings);
  refuseUnknownToLogin(settings);
  if (!isReachable(settings, environment, undefined))
    throw new UsageError(
      `${needed(environment)} required, but there ${countOf(settings, environment)}`,
      'name more --approvers, or lower --need',
    );
  const stuck = deployers.find((one) => !isReachable(settings, environment, one));
  if (stuck !== undefined)
    throw new UsageError(
      `${needed(environment)} required, but changes of ${stuck.name} could never get that many: nobody approves their own change`,
      'name more --approvers, lower --need, or name other --deployers',
    );
}

function needed(environment: Environment): string {
  const approvals = requiredRules(environment.approvals);
  const count = approvals.reduce((sum, rule) => sum + rule.count, 0);
  const roles = approvals.map((rule) => `${rule.count} in role ${JSON.stringify(rule.role)}`);
  return `${plural(count, 'approval')}${roles.length > 1 ? ` (${roles.join(', ')})` : ''} ${count === 1 ? 'is' : 'are'}`;
}

function countOf(settings: Settings, { approvals }: Environment): string {
  const { length } = among(
    settings,
    requiredRules(approvals).flatMap(({ from }) => from),
  );
  return `${length === 1 ? 'is' : 'are'} only ${plural(length, 'approver')}`;
}

const hasLogin = ({ email, identities = [] }: Person, { login, issuers = [] }: Settings): boolean =>
  issuers.some(
    ({ name, issuer }) =>
      name === login?.issuer && (email !== undefined || identities.some((one) => one.issuer === issuer)),
  );

const canSign = (person: Person, settings: Settings): boolean =>
  person.ssh !== undefined || person.keys !== undefined || hasLogin(person, settings);

function refuseSharedKey({ people = [] }: Settings): void {
  const keys = people.flatMap(({ name, ssh = [] }) => ssh.map((line) => ({ name, ...parseSshKey(line) })));
  for (const [fingerprint, [first, second]] of Map.groupBy(keys, (key) => key.fingerprint))
    if (first !== undefined && second !== undefined)
      throw new UsageError(
        `${first.name} and ${second.name} have the same SSH key ${fingerprint}, and would count twice`,
        `if they are one person, write ${first.name}= before the entry of ${second.name}`,
      );
}

function refuseUnknownToLogin({ people, login, issuers }: Settings): void {
  const provider = issuers?.find(({ name }) => name === login?.issuer)?.issuer ?? '';
  const unknown = people?.find((one) => mayCountAgain(one, login, provider));
  if (unknown !== undefined)
    throw new UsageError(
      `${unknown.name} has no account at the provider, and could count again as a member of one of its groups`,
      `add ${unknown.name}=login:SUBJECT to the list that names them; SUBJECT is the claim "sub" of their id tokens`,
    );
}

/** Whether the approvers other than `absent` can fill every rule. Only the provider knows how many members its groups have. */
function isReachable(
  settings: Settings,
  { approvals = [] }: Environment,
  absent: Person | undefined,
): boolean {
  const open = providerGroups(settings.login);
  const rules = requiredRules(approvals).filter(({ from }) => !from.some((name) => open.includes(name)));
  const possible = rules.flatMap(({ role, from }) =>
    among(settings, from).flatMap((one) => (one === absent ? [] : [{ person: one.name, role }])),
  );
  return assignRoles(possible, rules).length === rules.reduce((sum, { count }) => sum + count, 0);
}

/** Warns of approvers whom the jobs among the deployers cannot recognise, or whose own jobs would lack approvers. */
export function warnOfJobs(settings: Settings, environment: Environment, { warn }: Notifier): void {
  const issuers = jobIssuersOf(settings, environment);
  const approvers = among(settings, [approversGroup(environment)]);
  for (const { issuer, kind } of issuers) {
    const jobs = { issuer, isGitHub: kind === 'github' };
    const { people, hasMembers } = unrecognisedApprovers(settings, [approversGroup(environment)], jobs);
    const unknown = people.filter((one) => approvers.includes(one));
    if (unknown[0] !== undefined)
      warn(
        `jobs of ${issuer} cannot recognise ${quotedList(unknown.map(({ name }) => name))}, who could approve their own change; so a job is refused unless a person with a listed account starts it`,
        `add each account to --approvers, as in ${unknown[0].name}=${kind}:USER`,
      );
    if (hasMembers)
      warn(
        `jobs of ${issuer} cannot recognise members of the provider's groups; so a job is refused unless a person with a listed account starts it`,
        `add those who start jobs to --deployers with their account at the provider, as in alice=${kind}:USER,alice=login:SUBJECT`,
      );
  }
  const stuck = approvers.filter((one) => !isReachable(settings, environment, one));
  if (issuers.length > 0 && stuck.length > 0)
    warn(
      `a job that is started by one of ${quotedList(stuck.map(({ name }) => name))} can never get its approvals: nobody approves their own change`,
      'name more --approvers, or lower --need',
    );
}

/** Warns where other environments share the namespaces. Only the cluster knows which namespaces a selector or a list has. */
export function warnOfOverlaps(
  { before, after }: { readonly before: Settings; readonly after: Settings },
  environment: Environment,
  namespaces: readonly string[],
  { warn }: Notifier,
): void {
  const dynamic = before.environments.filter(
    (one) => one.name !== environment.name && hasDynamicNamespaces(one),
  );
  const moved = namespaces.filter((one) => needsCluster({ environments: before.environments }, one));
  if (dynamic.length > 0 && moved.length > 0)
    warn(
      `a name wins over labels and lists, so the rules of ${quotedList(dynamic.map(({ name }) => name))} no longer apply to ${quotedList(moved)}`,
      `if they did before, copy them to environment ${JSON.stringify(environment.name)}`,
    );
  const { name, tier, cluster } = environment;
  const missed = takenFrom({ name, tier, namespaces, ...(cluster && { cluster }) }, after).filter(
    (one) => !namespaces.includes(one),
  );
  if (missed.length > 0)
    warn(
      `another environment has ${quotedList(missed)}, so these approvals are not required there`,
      'run countersign protect for each of them',
    );
}

/** Warns of settings that the environment already had, and that protect more or less than the command line says. */
export function warnOfSettings(
  environment: Environment,
  namespaces: readonly string[],
  { warn, note }: Notifier,
): void {
  const name = `environment ${JSON.stringify(environment.name)}`;
  const others = [
    ...(environment.namespaces ?? [])
      .filter((one) => !namespaces.includes(one))
      .map((one) => JSON.stringify(one)),
    ...(['namespaceSelector', 'namespacesFrom'] as const).flatMap((key) =>
      environment[key] === undefined ? [] : [`the namespaces of its ${key}`],
    ),
  ];
  if (others.length > 0)
    warn(
      `${name} also has ${others.join(', ')}, where the same approvals are required`,
      'to give your namespaces an environment of their own, pass --env with a new name',
    );
  if (environment.clusterScoped === true)
    warn(
      `${name} has clusterScoped: true, so objects without a namespace need approvals in the whole cluster`,
      'remove clusterScoped from the Project to leave them alone',
    );
  if (environment.enforceRecord !== undefined && environment.enforceRecord !== 'deny')
    note(
      `${name} has enforceRecord, so changes without approvals may only warn; remove that key to deny them`,
    );
  for (const { role, count } of requiredRules(environment.approvals))
    if (role !== ROLE)
      note(`${name} still requires ${plural(count, 'approval')} in role ${JSON.stringify(role)} too`);
}
