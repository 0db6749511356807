// SPDX-License-Identifier: Apache-2.0
// The key `deployers` of an environment: who may ask a server for a change.
import { fieldOf, type JsonObject, textField } from '../manifest/index.ts';
import { isAmong, membersOf, type Person, providerGroups } from './people.ts';
import type { SchemaFault } from './schema.ts';
import type { Deployer, Environment } from './sections.ts';
import type { Project } from './shape.ts';

export type { Deployer };

/** Somebody whose signature or id token a server has verified. */
export interface Identity {
  /** The owner of the key or the login, or the person who started the job. Absent if the Project does not know them. */
  readonly person?: Person;
  /** The verified id token, as in `input.context.oidc`. Empty for an SSH signature. */
  readonly oidc: readonly JsonObject[];
  /** The SSH key that has signed, as its type and base64. */
  readonly sshKey?: string;
}

/**
 * Whether somebody may ask for a change. If the list names projects of an issuer, a job of that issuer must belong to one of them. Otherwise
 * any pipeline that a deployer starts could ask in their name.
 */
export function mayDeploy(
  { issuers = [] }: Pick<Project, 'issuers'>,
  { deployers }: Pick<Environment, 'deployers'>,
  { person, oidc: [token] }: Identity,
): boolean {
  if (deployers === undefined) return true;
  const job = textField(fieldOf(token, 'norm'), 'project');
  const names = issuers.filter(({ issuer }) => issuer === textField(token, 'issuer')).map(({ name }) => name);
  const projects = deployers.flatMap((one) =>
    typeof one !== 'string' && names.includes(one.issuer) ? [one.project] : [],
  );
  if (job !== undefined && projects.length > 0) return projects.includes(job);
  return person !== undefined && isAmong(person, peopleAmong(deployers));
}

/** The people and groups in a list of deployers. */
export const peopleAmong = (deployers: readonly Deployer[] = []): readonly string[] =>
  deployers.filter((one) => typeof one === 'string');

type StatedDeployers = Partial<Pick<Project, 'environments' | 'people' | 'issuers' | 'login'>>;

/** Finds deployers that the Project does not declare. A misspelt name would lock its owner out. */
export function deployerFaults({
  environments = [],
  people = [],
  issuers = [],
  login,
}: StatedDeployers): readonly SchemaFault[] {
  const known = new Set([...providerGroups(login), ...membersOf(people).keys()]);
  const faultOf = (one: Deployer): string | undefined => {
    if (typeof one === 'string')
      return known.has(one)
        ? undefined
        : `${JSON.stringify(one)} is neither a person nor a group under people`;
    const issuer = issuers.find(({ name }) => name === one.issuer);
    if (issuer === undefined) return `issuer ${JSON.stringify(one.issuer)} is not declared`;
    return issuer.kind === 'generic'
      ? `issuer ${JSON.stringify(one.issuer)} must be of kind gitlab or github to name a project`
      : undefined;
  };
  return environments.flatMap(({ deployers = [] }, index) =>
    deployers.flatMap((one, at) => {
      const message = faultOf(one);
      return message === undefined ? [] : [{ message, pointer: `/environments/${index}/deployers/${at}` }];
    }),
  );
}
