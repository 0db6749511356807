// SPDX-License-Identifier: Apache-2.0
// Decides who may call `/v1/check` and `/v1/applied` for an environment. identity.ts verifies the id token or the SSH signature against the
// server's own Project (countersign.yaml).
import type { IncomingMessage } from 'node:http';
import { type Identity, mayDeploy } from '../../../engine/config/deployers.ts';
import { mayRead } from '../../../engine/config/readers.ts';
import { fieldOf, textField } from '../../../engine/manifest/index.ts';
import { WebhookError } from '../../error.ts';
import {
  callerRefused,
  type IdentifiedCaller,
  type IdentityOptions,
  identify,
  type RequestHead,
} from '../identity.ts';

/** The callers that the server accepts. */
export interface CallerRules extends Pick<IdentityOptions, 'project' | 'issuers'> {
  /** For each environment: `any` accepts every caller, `verified` requires an id token or an SSH signature. */
  readonly environments: ReadonlyMap<string, 'verified' | 'any'>;
}

/** A verified caller. One without credentials has no `person`, no `token` and an empty `oidc`. */
export type Caller = IdentifiedCaller;

/**
 * Decides whether a caller may use an environment. An unknown environment is reported only after valid credentials, so that strangers
 * cannot learn which ones exist. This function does not mark an id token as used.
 * Rejects with {WebhookError} CALLER_REFUSED | REQUEST_ENVIRONMENT; {AttestError} TOKEN_KEYS
 */
export async function verifyCaller(
  request: RequestHead,
  environment: string,
  options: CallerRules & IdentityOptions,
): Promise<Caller> {
  const required = options.environments.get(environment);
  if (request.headers.authorization === undefined) {
    if (required === 'any') return { oidc: [], checkBody: () => undefined };
    throw callerRefused('an id token is required');
  }
  const caller = await identify(request, options);
  if (required !== undefined) return caller;
  throw new WebhookError('REQUEST_ENVIRONMENT', 'the server has no such environment', {
    hint: 'name an environment from the Project of the server; a Project of the caller does not count',
  });
}

/** Like `verifyCaller`. If the Project has `server`, the caller also needs a role, and an unknown environment looks like a forbidden one. */
export async function verifyReader(
  request: RequestHead,
  name: string,
  options: CallerRules & IdentityOptions,
): Promise<Caller> {
  const { project, environments } = options;
  if (project.server === undefined) return verifyCaller(request, name, options);
  const caller = await identify(request, options);
  const environment = project.environments.find((one) => one.name === name);
  if (environment !== undefined && environments.has(name) && mayRead(project, environment, caller))
    return caller;
  throw callerRefused(
    'it has no role in an environment of that name',
    'list it among the deployers or approvers with countersign protect, or under ui.viewers or ui.jobs; then run countersign install',
  );
}

/** Refuses a caller whom the environment's `deployers` do not name. @throws {WebhookError} CALLER_REFUSED */
export function requireDeployer(project: CallerRules['project'], name: string, caller: Identity): void {
  if (mayDeploy(project, project.environments.find((one) => one.name === name) ?? {}, caller)) return;
  const job = textField(fieldOf(caller.oidc[0], 'norm'), 'project');
  const who = job === undefined ? (caller.person?.name ?? 'it') : `the project ${JSON.stringify(job)}`;
  throw callerRefused(
    `${who} is not among the deployers of ${JSON.stringify(name)}`,
    'name it with countersign protect --deployers, and run countersign install',
  );
}

/** The query parameters of a request. */
export const queryOf = ({ url = '' }: IncomingMessage): URLSearchParams =>
  new URL(url, 'https://server').searchParams;

/** The environment that a caller names in the URL. @param route for the hint @throws {WebhookError} REQUEST_ENVIRONMENT */
export function requestedEnvironment(request: IncomingMessage, route: string): string {
  const [environment, second] = queryOf(request).getAll('environment');
  if (environment && second === undefined) return environment;
  throw new WebhookError('REQUEST_ENVIRONMENT', 'the address must name exactly one environment', {
    hint: `send POST ${route}?environment=NAME`,
  });
}
