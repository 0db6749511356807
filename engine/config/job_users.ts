// SPDX-License-Identifier: Apache-2.0
// Finds the person who started a job in GitLab or GitHub, and decides whether an unlisted developer is provably none of the approvers.
import { fieldOf, type JsonObject, textField } from '../manifest/index.ts';
import { addressOf, personOfAddress, resemblesListed } from './logins.ts';
import {
  hasAccountAt,
  hasOnlyAddress,
  isAmong,
  type Person,
  personOfIdentity,
  providerGroups,
} from './people.ts';
import type { Environment, Project } from './project.ts';

/** The account that started a job. `subject` is its number, and `email` its address, which only GitLab states. */
export interface JobUser {
  readonly issuer: string;
  readonly subject: string;
  readonly email?: string;
  readonly isGitHub: boolean;
  /** Whether the account is a bot or a service account, behind which any person may stand. */
  readonly isMachine: boolean;
}

const MACHINE = /\[bot\]$|^(?:project|group)_\d+_bot|^service_account_/;

/** The user in a verified token, in the format of `input.context.oidc`. Undefined if it is not the token of a job. */
export function jobUserOf(token: JsonObject): JobUser | undefined {
  // `norm` holds the job's claims under the same names for GitLab and GitHub.
  const norm = fieldOf(token, 'norm');
  const subject = textField(norm, 'userId');
  if (subject === undefined) return undefined;
  const isGitHub = textField(token, 'provider') === 'github';
  const email = isGitHub ? undefined : addressOf(textField(fieldOf(token, 'claims'), 'user_email'));
  const isMachine = MACHINE.test(textField(norm, 'user') ?? '');
  return { issuer: textField(token, 'issuer') ?? '', subject, isGitHub, isMachine, ...(email && { email }) };
}

/** The issuers under which identities state this user's number. GitHub's jobs have an issuer of their own, but carry GitHub's numbers. */
function accountIssuers(
  { forges = [] }: Pick<Project, 'forges'>,
  { issuer, isGitHub }: Pick<JobUser, 'issuer' | 'isGitHub'>,
): readonly string[] {
  const host = URL.parse(issuer)
    ?.host.replace(/^token\.actions\.githubusercontent\.com$/, 'github.com')
    .replace(/^token\.actions\.(?=[^.]+\.ghe\.com$)/, '');
  const declared = forges.filter(
    (forge) => forge.kind === 'github' && URL.parse(forge.issuer)?.host === host,
  );
  return [issuer, ...(isGitHub ? [`https://${host}`] : []), ...declared.map((forge) => forge.issuer)];
}

/** The listed person who has this account, or else its address. An address does not count for a person with another account there. */
export function personOfJob(project: Project, user: JobUser): Person | undefined {
  const { people = [] } = project;
  const accounts = accountIssuers(project, user);
  const owners = accounts.map((issuer) => personOfIdentity(people, { issuer, subject: user.subject }));
  const others = people.filter((one) => !hasAccountAt(one, accounts));
  return owners.find((one) => one !== undefined) ?? personOfAddress(others, user.email);
}

const approversOf = (environments: readonly Environment[]): readonly string[] =>
  environments.flatMap(({ approvals = [] }) => approvals.flatMap((rule) => rule.from));

/**
 * Whether the listed person who started a job could approve under another name, as a member of the provider's groups. Their listed address
 * may be out of date, so only their account at the provider rules that out.
 */
export function mayApproveUnlisted(
  { login, issuers = [] }: Project,
  environments: readonly Environment[],
  { person, user }: { readonly person: Person; readonly user: JobUser },
): boolean {
  const from = approversOf(environments);
  const provider = issuers.flatMap(({ name, issuer }) => (name === login?.issuer ? [issuer] : []));
  return (
    providerGroups(login).some((group) => from.includes(group)) &&
    !provider.includes(user.issuer) &&
    !hasAccountAt(person, provider)
  );
}

/** Whether the token of an unlisted user's job tells that user apart from everybody who may approve in these environments. */
export function isToldApart(project: Project, environments: readonly Environment[], user: JobUser): boolean {
  const from = approversOf(environments);
  if (
    from.length === 0 ||
    user.isMachine ||
    (user.email !== undefined && resemblesListed(project, user.email))
  )
    return false;
  const { people, hasMembers } = unrecognisedApprovers(project, from, user);
  return people.length === 0 && !hasMembers;
}

/**
 * The approvers who could start a job of this issuer as a stranger: listed people, and members of the provider's groups. Only an account's
 * number tells people apart, because one person can have two addresses. If the forge is also the login, approvals by login have that number.
 */
export function unrecognisedApprovers(
  project: Pick<Project, 'people' | 'login' | 'issuers' | 'forges'>,
  from: readonly string[],
  jobs: Pick<JobUser, 'issuer' | 'isGitHub'>,
): { readonly people: readonly Person[]; readonly hasMembers: boolean } {
  const { people = [], login, issuers = [] } = project;
  const isOpen = providerGroups(login).some((group) => from.includes(group));
  const isLogin = issuers.some(({ name, issuer }) => name === login?.issuer && issuer === jobs.issuer);
  const accounts = accountIssuers(project, jobs);
  const isKnown = (one: Person): boolean => hasAccountAt(one, accounts) || (isLogin && hasOnlyAddress(one));
  return {
    // Any listed person may be in a group of the provider.
    people: people.filter((one) => (isOpen || isAmong(one, from)) && !isKnown(one)),
    hasMembers: isOpen && !isLogin,
  };
}
