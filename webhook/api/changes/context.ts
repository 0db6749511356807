// SPDX-License-Identifier: Apache-2.0
// The parts of a running server that the routes for changes work with, and the views of a change that they respond with.
import { hash } from 'node:crypto';
import type { Signer } from '../../../attest/sign/key.ts';
import { type Identity, mayDeploy } from '../../../engine/config/deployers.ts';
import { environmentAnywhere } from '../../../engine/config/environments.ts';
import { personOfSshKey } from '../../../engine/config/ssh.ts';
import type { RequestedChange } from '../../../engine/delivery/request/request.ts';
import { waitsFor } from '../../../engine/delivery/request/roles.ts';
import { type RequestFacts, statusOf } from '../../../engine/delivery/request/state.ts';
import type { ChangeSummary } from '../../../engine/delivery/request/view.ts';
import { SOAK_RULE } from '../../../engine/process/rules.ts';
import type { LedgerLocation } from '../../../project/ledger/location.ts';
import { personOfToken } from '../../../project/people/standing.ts';
import { imagesToAsk } from '../../../project/process/source.ts';
import type { Deliveries } from '../../delivery/index.ts';
import { WebhookError } from '../../error.ts';
import type { Log } from '../../observability/log.ts';
import type { CheckService } from '../check/endpoint.ts';
import type { CheckServerSettings } from '../check/settings.ts';
import type { Replicas } from './replicas.ts';
import type { RequestStore } from './store.ts';

export interface ChangesOptions {
  readonly place: LedgerLocation;
  readonly signer: Signer;
  readonly checks: CheckService;
  readonly settings: () => CheckServerSettings | undefined;
  readonly deliveries: Pick<
    Deliveries,
    | 'published'
    | 'sets'
    | 'filesOf'
    | 'heldSets'
    | 'timelineOf'
    | 'readTimelines'
    | 'readOwnSource'
    | 'anticipate'
    | 'evidence'
  >;
  /** Puts the statements that the record sources hold into force. */
  readonly useStatements: () => Promise<void>;
  readonly pageOf: (environment: string, set: string) => string | undefined;
  readonly onChange: () => void;
  readonly log: Log;
  readonly now: () => Date;
  readonly newId: () => string;
}

export interface ChangesContext extends ChangesOptions {
  readonly store: RequestStore;
  readonly replicas: Replicas;
  /** By the id of its decision: why the last attempt to check a waiting change again has failed. */
  readonly troubles: Map<string, string>;
}

/** The names of the environments in which this server takes requests. */
export const environmentsOf = ({ settings }: Pick<ChangesOptions, 'settings'>): readonly string[] =>
  [...(settings()?.policies.environments ?? [])].flatMap(([name, one]) => (one.takesRequests ? [name] : []));

/** @throws {WebhookError} REQUEST_ENVIRONMENT | NOT_READY */
export function factsOf(name: string, context: ChangesContext): RequestFacts {
  const { settings, deliveries, store, now } = context;
  const { callerRules: { project } = {}, policies } = settings() ?? {};
  const environment = project && environmentAnywhere(project, name);
  const { rules, takesRequests } = policies?.environments.get(name) ?? {};
  if (project === undefined || environment === undefined || rules === undefined || !takesRequests)
    throw new WebhookError(
      'REQUEST_ENVIRONMENT',
      `the server does not protect the environment ${JSON.stringify(name)}`,
      {
        hint: 'run countersign protect and then countersign install',
      },
    );
  const timeline = deliveries.timelineOf(name);
  if (timeline === undefined)
    throw new WebhookError('NOT_READY', 'not ready: the server does not know which changes are in force', {
      hint: 'try again; countersign doctor says why',
    });
  return {
    ...{ project, environment, timeline, now: now() },
    mayAsk: ({ identity: { oidc, sshKey: line = '' }, asked: { requester } }) => {
      const [token] = oidc;
      const person = token ? personOfToken(project, token) : personOfSshKey(project, { line }, now());
      const identity = { oidc, ...(person && { person }) };
      // Under another name, the approval of the requester would count.
      const today = context.checks.requesterOf(name, identity);
      const isSame =
        today !== undefined &&
        (['id', 'trust', 'starter'] as const).every((key) => today[key] === requester?.[key]);
      return isSame && mayDeploy(project, environment, identity);
    },
    evidence: (images, application) => {
      deliveries.evidence.want(environment, imagesToAsk(images, application));
      return deliveries.evidence.known(environment);
    },
    binding: rules.binding,
    duty: rules.standing?.approvals,
    sets: deliveries.sets().filter((one) => one.environment === name),
    changes: store.changes().filter((one) => one.environment === name),
  };
}

export function summaryOf(
  change: RequestedChange,
  facts: RequestFacts,
  { person }: Pick<Identity, 'person'>,
  { pageOf, troubles, deliveries }: ChangesContext,
): ChangeSummary {
  const { set, environment, application, revision, time, asked, purpose: { reason, ticket } = {} } = change;
  const { due, ...status } = statusOf(change, facts);
  // While the server of an earlier environment is silent, no news of a soak makes a check due.
  const isSoaking = status.waitsFor?.some(({ rule }) => rule === SOAK_RULE);
  const silence = isSoaking ? deliveries.evidence.stale(facts.environment)?.message : undefined;
  const trouble = (due && troubles.get(change.decision)) ?? silence;
  const page = pageOf(environment, set);
  return {
    ...{ set, environment, application, time, requester: asked.requester?.id ?? 'somebody' },
    ...(revision !== undefined && { revision }),
    ...(reason !== undefined && { reason }),
    ...(ticket !== undefined && { ticket }),
    ...status,
    ...(trouble && { trouble, note: `${status.note}; its check has failed, and is tried again: ${trouble}` }),
    isForCaller: person !== undefined && waitsFor(person, change, status, facts.environment),
    ...(page !== undefined && { page }),
  };
}

export const versionOf = (
  { state, note, approvals }: ChangeSummary,
  { check }: RequestedChange,
  isKnown: boolean,
): string => hash('sha256', JSON.stringify([state, note, approvals, check, isKnown])).slice(0, 16);

export const changeRefused = (why: string, hint: string): WebhookError =>
  new WebhookError('CHANGE_REFUSED', why, { hint });
