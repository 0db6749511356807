// SPDX-License-Identifier: Apache-2.0
// Authenticates commands and CI jobs on the `/v1` API, by an id token or an SSH signature. The Project gives each caller its scope, the
// environments that it may read. A credential may be used many times here, so that a job can poll.
import { randomBytes } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { TokenIssuer, TokenUses } from '../../attest/tokens/index.ts';
import type { Project } from '../../engine/config/project.ts';
import { jobRulesOf, mayRead } from '../../engine/config/readers.ts';
import { issuersOf } from '../../project/people/issuers.ts';
import { type IdentifiedCaller, identify, isLoginToken } from '../../webhook/api/identity.ts';
import { WebhookError } from '../../webhook/error.ts';
import { type Route, type Sources, UiError, type Visitor } from '../site/index.ts';
import { rolesOf, scopeOfRules } from './roles.ts';

/** This API only reads, so it accepts no signature of a request that changes something. */
const NO_USES: TokenUses = { use: async () => 'again' };

/** Returns the function that verifies the header Authorization. It rejects with {UiError} UI_LOGIN; {AttestError} TOKEN_KEYS */
export function openJobAuthentication({
  found,
  host,
  server,
}: Pick<Sources, 'found' | 'host' | 'server'>): (request: IncomingMessage) => Promise<Visitor> {
  // An issuer caches the keys that it has fetched, so it must live as long as its Project.
  const opened = new WeakMap<Project, readonly TokenIssuer[]>();
  return async (request) => {
    const project = found()?.project;
    // Without a server there is no key that a signature or a login could name.
    const [serverKey = randomBytes(32)] = (await server?.recordKeys()) ?? [];
    if (project === undefined)
      throw refused('the server has no Project, so it trusts no issuer of id tokens');
    const issuers = opened.get(project) ?? issuersOf(project);
    opened.set(project, issuers);
    try {
      const caller = await identify(request, { project, issuers, serverKey, uses: NO_USES, now: host.now() });
      caller.checkBody(new Uint8Array());
      return visitorOf(caller, project);
    } catch (error) {
      if (!(error instanceof WebhookError)) throw error;
      const isSigned = request.headers.authorization?.startsWith('SSHSIG ');
      throw new UiError('UI_LOGIN', error.message, (isSigned && error.hint) || HINT);
    }
  };
}

function visitorOf(caller: IdentifiedCaller, project: Project): Visitor {
  const { person, token, oidc } = caller;
  const nothing = { how: 'job', scope: [], approves: [], isAdministrator: false, formToken: '' } as const;
  if (person !== undefined && (token === undefined || isLoginToken(project, token)))
    return { ...nothing, name: person.name, person: person.name, ...rolesOf(project, person) };
  const { issuer = '', subject = '' } = token ?? {};
  const environments = project.environments
    .filter((one) => mayRead(project, one, caller))
    .map(({ name }) => name);
  const scope = scopeOfRules([...oidc.flatMap((one) => jobRulesOf(project, one)), { environments }]);
  return { ...nothing, name: subject, job: { issuer, subject }, scope };
}

/**
 * Whether a job may call a route. A job without environments may only poll a decision, and that route checks the owner with `mayRead`.
 * Lists are refused, because an empty list would wrongly tell such a job that nothing waits.
 */
export const isOpenToJob = ({ scope }: Visitor, { method, path }: Route): boolean =>
  method === 'GET' && (scope === 'all' || scope.length > 0 || path === '/v1/decisions/:id');

const HINT =
  'send a current id token; the Project of the server lists the trusted issuers and the audience under issuers';

const refused = (why: string): UiError => new UiError('UI_LOGIN', `the caller is refused: ${why}`, HINT);
