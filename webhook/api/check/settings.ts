// SPDX-License-Identifier: Apache-2.0
// With `POST /v1/check`, a CI job has the server evaluate and sign a set of manifests. Only the server's own Project (countersign.yaml)
// decides the rules, so that the job cannot weaken them. This file turns that Project into the settings of the endpoint.

import type { Identity } from '../../../engine/config/deployers.ts';
import type { Project } from '../../../engine/config/project.ts';
import { trustDigest } from '../../../engine/config/trust.ts';
import type { PackedRules } from '../../../engine/evaluate/packed.ts';
import { keepsChanges } from '../../../project/changes/keep.ts';
import { readSupportingStatements } from '../../../project/changes/make.ts';
import { issuersOf } from '../../../project/people/issuers.ts';
import { identifyRequester } from '../../../project/people/standing.ts';
import type { AttestationRequirements } from '../../admission/attestations/scope.ts';
import type { CallerRules } from './caller.ts';
import type { CheckFacts, CheckPolicies, EnvironmentCheckSettings } from './checking.ts';

/** The settings of `POST /v1/check`. The server builds them again whenever it loads its Project. */
export interface CheckServerSettings {
  /** The rules of each environment, for the thread that evaluates. */
  readonly policies: CheckPolicies;
  /** Which callers may request a check. */
  readonly callerRules: CallerRules;
  /** Finds the requester of a change: the person who has signed the request, or whom its verified id token names. */
  readonly requesterOf: (environment: string, identity: Identity) => CheckFacts['requester'];
  /**
   * Reads signed statements (approvals, waivers) by their ids from the Project's folder, to put them into a change bundle.
   * @throws {EngineError} INPUT_UNREADABLE | INPUT_TOO_LARGE
   */
  readonly statementsBehind: (ids: readonly string[]) => readonly Uint8Array[];
}

/**
 * Builds the settings from a loaded Project.
 * @param ruleSets the compiled rules, by environment name. An environment without an entry is not served, as with `serve --environment`
 * @param attestations the attestations that images must have, by environment name
 * @throws {AttestError} TOKEN_KEYS @throws {EngineError} INPUT_UNREADABLE if the keys of an issuer cannot be read
 */
export function checkSettingsOf(
  projectFile: { readonly project: Project; readonly directory: string },
  ruleSets: ReadonlyMap<string, PackedRules>,
  attestations: ReadonlyMap<string, AttestationRequirements>,
): CheckServerSettings {
  const { project } = projectFile;
  const environments = new Map<string, EnvironmentCheckSettings>();
  const callers = new Map<string, 'verified' | 'any'>();
  for (const environment of project.environments) {
    const { name, kubernetes, approvals } = environment;
    const rules = ruleSets.get(name);
    if (rules === undefined) continue;
    const required = attestations.get(name);
    environments.set(name, {
      rules,
      // The schemas need only the minor version: 34 for Kubernetes "1.34".
      ...(kubernetes === undefined ? {} : { minor: Number(kubernetes.split('.')[1]) }),
      ...(required === undefined ? {} : { attestations: required }),
      trustDigest: required?.trustDigest ?? trustDigest(project),
      requiresApprovals: approvals !== undefined,
      ...(environment.implicitDeletes === 'deny' && { requiresVersion2: true }),
      // True for a protected environment if the Project has a ledger among its record sources.
      ...(keepsChanges(project, environment) && { storesChangeBundles: true }),
      ...(keepsChanges(project, environment) &&
        (project.server ?? environment.deployers) !== undefined && { takesRequests: true }),
    });
    // A caller needs a verified token, unless the environment says otherwise.
    callers.set(name, environment.callers ?? 'verified');
  }
  return {
    policies: { environments, customKinds: project.customKinds ?? [] },
    callerRules: { environments: callers, issuers: issuersOf(project), project },
    requesterOf: (name, { oidc: tokens, person }) =>
      identifyRequester(projectFile, { authors: [], tokens, person, environment: { name } }).requester,
    statementsBehind: (ids) => readSupportingStatements(new Set(ids), projectFile).map(({ bytes }) => bytes),
  };
}
