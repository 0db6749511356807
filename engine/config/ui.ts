// SPDX-License-Identifier: Apache-2.0
// The section `ui` of the Project: which people and CI jobs may see which environments in the web UI and its API.
import { isAmong, type LoginRule, type Person, providerGroups } from './people.ts';
import type { SchemaFault } from './schema.ts';
import type { ProjectIssuer } from './sections.ts';

/** People and groups who see some environments. `*` stands for all environments. */
interface ViewerRule {
  readonly from: readonly string[];
  readonly environments: readonly string[];
}

/** CI jobs that may read some environments through the API (`/v1`). A job's id token must fit `projects` or `subjects`. */
export interface JobRule {
  /** The name of one of the Project's issuers. */
  readonly issuer: string;
  /** Repositories. A pattern ends with `/*`, or is `*`. */
  readonly projects?: readonly string[];
  /** Exact values of the token's claim `sub`. */
  readonly subjects?: readonly string[];
  readonly environments: readonly string[];
}

/** A claim of an id token, and the text that the API server puts before its value. */
interface ClaimMapping {
  readonly claim: string;
  readonly prefix: string;
}

/**
 * How the claims of a person's login map to a Kubernetes user and groups, as in `claimMappings` of the API server.
 * @see https://kubernetes.io/docs/reference/access-authn-authz/authentication/  claimMappings
 */
export interface ClusterUserRule {
  readonly username: ClaimMapping;
  readonly groups?: ClaimMapping;
  /** The scopes that make the provider send these claims. */
  readonly scopes?: readonly string[];
}

export interface UiSettings {
  /** People and groups who see every environment and the server's health. */
  readonly administrators?: readonly string[];
  readonly viewers?: readonly ViewerRule[];
  readonly jobs?: readonly JobRule[];
  /** How the cluster names a logged-in person. The cluster's RBAC then decides who may read the logs of pods. */
  readonly clusterUser?: ClusterUserRule;
  /** The compliance frameworks in the web UI: shipped ones by name, and files relative to the Project. Absent: all shipped ones. */
  readonly frameworks?: readonly string[];
}

/** Kubernetes reserves the users and groups with this prefix for itself. */
export const RESERVED_PREFIX = 'system:';

interface UiSections {
  readonly ui?: UiSettings;
  readonly people?: readonly Person[];
  readonly login?: LoginRule;
  readonly issuers?: readonly ProjectIssuer[];
  readonly environments?: readonly { readonly name: string }[];
}

/** Finds names that the Project does not declare, and rules that no job can fit. */
export function uiFaults({
  ui = {},
  people = [],
  login,
  issuers = [],
  environments = [],
}: UiSections): readonly SchemaFault[] {
  const { administrators = [], viewers = [], jobs = [], clusterUser } = ui;
  const unknownPeople = (names: readonly string[], pointer: string): readonly SchemaFault[] =>
    names.flatMap((name, at) =>
      providerGroups(login).includes(name) || people.some((person) => isAmong(person, [name]))
        ? []
        : [fault(`${JSON.stringify(name)} is neither a person nor a group under people`, `${pointer}/${at}`)],
    );
  const undeclared = (names: readonly string[], pointer: string): readonly SchemaFault[] =>
    names.flatMap((name, at) =>
      name === '*' || environments.some((environment) => environment.name === name)
        ? []
        : [fault(`environment ${JSON.stringify(name)} is not declared`, `${pointer}/environments/${at}`)],
    );
  return [
    ...unknownPeople(administrators, '/ui/administrators'),
    ...viewers.flatMap((rule, at) => [
      ...unknownPeople(rule.from, `/ui/viewers/${at}/from`),
      ...undeclared(rule.environments, `/ui/viewers/${at}`),
    ]),
    ...jobs.flatMap((rule, at) => [
      ...jobFaults(rule, issuers, `/ui/jobs/${at}`),
      ...undeclared(rule.environments, `/ui/jobs/${at}`),
    ]),
    ...(['username', 'groups'] as const)
      .filter((key) => clusterUser?.[key]?.prefix.startsWith(RESERVED_PREFIX))
      .map((key) =>
        fault(`Kubernetes reserves the prefix "${RESERVED_PREFIX}"`, `/ui/clusterUser/${key}/prefix`),
      ),
  ];
}

function jobFaults(
  rule: JobRule,
  issuers: readonly ProjectIssuer[],
  pointer: string,
): readonly SchemaFault[] {
  const issuer = issuers.find(({ name }) => name === rule.issuer);
  const name = JSON.stringify(rule.issuer);
  if (issuer === undefined) return [fault(`issuer ${name} is not declared`, `${pointer}/issuer`)];
  if (rule.projects === undefined && rule.subjects === undefined)
    return [fault('a rule for jobs must list projects or subjects', pointer)];
  return issuer.kind === 'generic' && rule.projects !== undefined
    ? [fault(`the tokens of issuer ${name} name no project: list subjects instead`, `${pointer}/projects`)]
    : [];
}

const fault = (message: string, pointer: string): SchemaFault => ({ message, pointer });
