// SPDX-License-Identifier: Apache-2.0
// An authenticated visitor of the web UI, and the checks that limit a visitor to their environments.
import type { DecisionPredicate } from '../../engine/record/predicate.ts';

/** The environments that somebody may see. Only `all` includes records without an environment. */
export type Scope = 'all' | readonly string[];

export interface Visitor {
  /** `login`: by the provider. `local`: by the one-time address, which only views. `job`: by an id token or an SSH signature, only for `/v1`. */
  readonly how: 'login' | 'local' | 'job';
  /** The name to show: a person of the Project, or the subject of a job. */
  readonly name: string;
  /** The name among the Project's people. A job has none. */
  readonly person?: string;
  /** The groups of the Project that the provider gives this person. */
  readonly groups?: readonly string[];
  /** The names under which this person's groups at the provider appear in lists of people (`membersOf`). */
  readonly alsoNamed?: readonly string[];
  readonly scope: Scope;
  /** The environments in which a rule of the Project lets this person sign something. Empty without a login. */
  readonly approves: readonly string[];
  /** An administrator also sees the health of the server. The role does not allow signing. */
  readonly isAdministrator: boolean;
  /** The CSRF token in this visitor's forms. */
  readonly formToken: string;
  /** The user and groups that a cluster knows this visitor as. Only a login has them, and only with `ui.clusterUser` in the Project. */
  readonly clusterUser?: { readonly user: string; readonly groups: readonly string[] };
  /** The issuer and subject in the token of a job. */
  readonly job?: { readonly issuer: string; readonly subject: string };
}

/** Whether a list of people names a visitor, or one of their groups at the provider. */
export const isNamedIn = (
  names: readonly string[],
  { person, alsoNamed = [] }: Pick<Visitor, 'person' | 'alsoNamed'>,
): boolean => person !== undefined && [person, ...alsoNamed].some((name) => names.includes(name));

/** Whether the scope includes an environment. */
export const sees = (scope: Scope, environment: string | undefined): boolean =>
  scope === 'all' || (environment !== undefined && scope.includes(environment));

/** Narrows a scope to one environment, if one is named. The result is never wider than the scope. */
export function narrowed(scope: Scope, environment: string | undefined): Scope {
  if (environment === undefined) return scope;
  return sees(scope, environment) ? [environment] : [];
}

/** Whether a visitor may read one decision. Outside its scope, a job may read the decisions that a token with its subject asked for. */
export function mayRead(
  { scope, job }: Pick<Visitor, 'scope' | 'job'>,
  decision: Pick<DecisionPredicate, 'scope' | 'evidence'>,
): boolean {
  if (sees(scope, decision.scope.environment)) return true;
  return (decision.evidence ?? []).some(
    (one) => 'token' in one && one.token.issuer === job?.issuer && one.token.subject === job.subject,
  );
}
