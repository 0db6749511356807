// SPDX-License-Identifier: Apache-2.0
// Answers the routes for changes, applications, rollbacks and statements. A caller sees only the environments in which they have a role.
import { type EventEmitter, once } from 'node:events';
import { textAt } from '../../../base/json/fields.ts';
import { parseJson } from '../../../base/json/parse.ts';
import { parseStrict } from '../../../base/json/strict.ts';
import type { Identity } from '../../../engine/config/deployers.ts';
import { mayRead } from '../../../engine/config/readers.ts';
import { STATEMENTS_FOLDER } from '../../../engine/delivery/bundle/files.ts';
import { LISTING_FILE, OBJECTS_FILE, RECORD_FILE } from '../../../engine/delivery/bundle/index.ts';
import type { ApprovedSet } from '../../../engine/delivery/bundle/set.ts';
import { ownersOf } from '../../../engine/delivery/request/owners.ts';
import { checkedMs, isHeld } from '../../../engine/delivery/request/process.ts';
import type { RequestedChange } from '../../../engine/delivery/request/request.ts';
import {
  idOf,
  type RequestFacts,
  setsOfApplication,
  statusOf,
  WAITING_MS,
} from '../../../engine/delivery/request/state.ts';
import {
  type ApplicationView,
  type ChangeView,
  ID_DIGITS,
  type RollbackView,
  type SetContent,
} from '../../../engine/delivery/request/view.ts';
import { claimOf } from '../../../project/changes/statement.ts';
import { WebhookError } from '../../error.ts';
import { requireDeployer } from '../check/caller.ts';
import { ask } from './checks.ts';
import {
  type ChangesContext,
  changeRefused,
  environmentsOf,
  factsOf,
  summaryOf,
  versionOf,
} from './context.ts';
import { allowRollback, takeStatement } from './statements.ts';

interface RouteRequest {
  readonly identity: Identity;
  /** The part of the path that names a change or an application. */
  readonly name: string;
  readonly query: URLSearchParams;
  /** Reads the body. A route calls it only for a caller who may use the route. */
  readonly body: () => Promise<Uint8Array>;
  /** Ends a wait, when the caller has gone or the server stops. */
  readonly signal: AbortSignal;
}

/** By method and path. `*` stands for the name. */
export type ChangeRoutes = Readonly<Record<string, (request: RouteRequest) => Promise<object>>>;

const POLL_MS = 25_000;
/** Time, and statements from other sources, change a state without an event. */
const LOOK_MS = 1_000;

export function openRoutes(
  context: ChangesContext,
  { events, sweep }: { readonly events: EventEmitter; readonly sweep: () => Promise<void> },
): ChangeRoutes {
  const { store, replicas, deliveries, settings } = context;
  /** The decisions whose change bundles every replica has read. */
  const known = new Set<string>();

  /** The environment of the query, or all. An environment without a role for the caller looks like one that does not exist. */
  function visible({ identity, query }: RouteRequest): readonly RequestFacts[] {
    const project = settings()?.callerRules.project;
    const named = query.get('environment');
    const names = (project?.environments ?? [])
      .filter((one) => project && mayRead(project, one, identity))
      .map(({ name }) => name);
    if (named === null)
      return environmentsOf(context)
        .filter((name) => names.includes(name))
        .map((name) => factsOf(name, context));
    if (names.includes(named)) return [factsOf(named, context)];
    throw new WebhookError(
      'REQUEST_ENVIRONMENT',
      `the server has no environment ${JSON.stringify(named.slice(0, 100))} in which the caller has a role`,
      {
        hint: 'countersign protect --deployers and --approvers give roles, and countersign install sends them to the server',
      },
    );
  }

  function named(request: RouteRequest): RequestFacts {
    const [facts] = request.query.getAll('environment').length === 1 ? visible(request) : [];
    if (facts === undefined)
      throw new WebhookError('REQUEST_ENVIRONMENT', 'the address must name exactly one environment', {
        hint: 'add ?environment=NAME',
      });
    return facts;
  }

  function deployable(request: RouteRequest): RequestFacts {
    const facts = named(request);
    requireDeployer(facts.project, facts.environment.name, request.identity);
    return facts;
  }

  async function changeNamed(request: RouteRequest): Promise<RequestedChange> {
    const { name } = request;
    const unknown = (why: string): Error =>
      new WebhookError('CHANGE_UNKNOWN', why, { hint: 'countersign approve lists the changes that wait' });
    if (!/^[0-9a-f]{1,64}$/.test(name) || name.length < ID_DIGITS)
      throw unknown(`an id is at least ${ID_DIGITS} digits of the change's digest`);
    await replicas.catchUp();
    const [change, ...others] = visible(request).flatMap(({ changes }) =>
      changes.filter(({ set }) => set.startsWith(name)),
    );
    if (change === undefined) throw unknown(`there is no change ${name}`);
    if (others.length === 0) return change;
    const all = [change, ...others].map(({ set, environment }) => `${set} in ${JSON.stringify(environment)}`);
    throw changeRefused(`${name} is ambiguous: ${all.join(', ')}`, 'give more digits, or add --env');
  }

  /** The present state of a change. For a released one, this waits until every replica has read it. */
  async function look({ environment, set }: RequestedChange, identity: Identity) {
    const read = () => {
      const facts = factsOf(environment, context);
      const change = facts.changes.find((one) => one.set === set);
      if (change === undefined) throw new WebhookError('INTERNAL', `the change ${idOf({ set })} is gone`);
      return {
        change,
        summary: summaryOf(change, facts, identity, context),
        isRead: facts.sets.some(({ id }) => id === change.decision),
      };
    };
    const first = read();
    if (
      first.summary.state === 'released' &&
      !known.has(first.change.decision) &&
      (await replicas.haveAllRead())
    )
      known.add(first.change.decision);
    const { change, summary, isRead } = read();
    const isKnown = summary.state === 'released' && isRead && known.has(change.decision);
    return { change, summary, isKnown, version: versionOf(summary, change, isKnown) };
  }

  async function viewOf(
    which: RequestedChange,
    { identity, query, signal }: RouteRequest,
  ): Promise<ChangeView> {
    const endMs = performance.now() + POLL_MS;
    let now = await look(which, identity);
    while (now.version === query.get('after') && performance.now() < endMs && !signal.aborted) {
      await once(events, 'change', { signal: AbortSignal.any([signal, AbortSignal.timeout(LOOK_MS)]) }).catch(
        () => undefined,
      );
      now = await look(which, identity);
    }
    const { listing, decision, titles, record, statements } = await store.contentOf(now.change);
    return {
      ...now.summary,
      version: now.version,
      isKnown: now.isKnown,
      listing,
      decision,
      titles,
      record,
      statements,
    };
  }

  function contentOf(set: ApprovedSet): SetContent {
    const files = deliveries.filesOf(set);
    const text = (name: string): string => Buffer.from(files.get(name) ?? []).toString();
    return {
      listing: text(LISTING_FILE),
      objects: text(OBJECTS_FILE),
      record: parseJson(text(RECORD_FILE)),
    };
  }

  const catchUp = () => Promise.all([replicas.catchUp(), deliveries.readTimelines()]);

  return {
    'POST /v1/changes': async (request) => {
      const environment = deployable(request).environment.name;
      const { identity, query } = request;
      return viewOf(
        await ask(await request.body(), { environment, identity, unsent: query.getAll('unsent') }, context),
        request,
      );
    },
    'GET /v1/changes': async (request) => {
      await replicas.catchUp();
      const changes = visible(request).flatMap((facts) =>
        facts.changes
          .filter(
            (one) =>
              facts.now.getTime() - checkedMs(one) < WAITING_MS ||
              (isHeld(one) && statusOf(one, facts).state === 'waiting'),
          )
          .map((one) => summaryOf(one, facts, request.identity, context)),
      );
      return { changes: changes.sort((a, b) => b.time.localeCompare(a.time)) };
    },
    'GET /v1/changes/*': async (request) => viewOf(await changeNamed(request), request),
    'GET /v1/changes/*/objects': async (request): Promise<SetContent> => {
      const { listing, objects, record } = await store.contentOf(await changeNamed(request));
      return { listing, objects, record };
    },
    'GET /v1/applications': async (request) => {
      await catchUp();
      const owned = Map.groupBy(ownersOf(named(request)), ([, name]) => name);
      return { applications: [...owned].map(([name, all]) => ({ name, objects: all.map(([id]) => id) })) };
    },
    'GET /v1/applications/*': async (request): Promise<ApplicationView> => {
      await catchUp();
      const { current, previous, undone } = setsOfApplication(request.name, named(request));
      return {
        ...(current && { current: contentOf(current) }),
        ...(previous && { previous: contentOf(previous) }),
        ...(undone && { undone: contentOf(undone) }),
      };
    },
    'POST /v1/rollbacks': async (request): Promise<RollbackView> => {
      const { name: environment, deployers } = deployable(request).environment;
      // Nobody approves a rollback, so the right to read must not be enough for it.
      if (deployers === undefined)
        throw changeRefused(
          `${JSON.stringify(environment)} names no deployers, and only they may ask for a rollback`,
          'name them with countersign protect --deployers, and run countersign install',
        );
      const stated: unknown = parseStrict(await request.body())?.value;
      const [application, set, why] = ['application', 'set', 'reason'].map((key) => textAt(stated, key));
      if (application === undefined || set === undefined)
        throw new WebhookError('REQUEST_SHAPE', 'a rollback must have "application" and "set"');
      const requester = context.checks.requesterOf(environment, request.identity)?.id ?? 'somebody';
      const reason = `requested by ${requester}${why ? `: ${why.slice(0, 500)}` : ''}`;
      await catchUp();
      const earlier = await allowRollback({ application, set, reason }, deployable(request), context);
      if (!(await replicas.haveAllRead()))
        throw new WebhookError('NOT_READY', 'not ready: a replica has not read the rollback', {
          hint: 'try again',
        });
      const page = context.pageOf(environment, set);
      const statements = [...deliveries.filesOf(earlier)].flatMap(([name, bytes]) =>
        name.startsWith(`${STATEMENTS_FOLDER}/`) ? Buffer.from(bytes).toString('base64') : [],
      );
      return { ...contentOf(earlier), statements, ...(page !== undefined && { page }) };
    },
    'POST /v1/statements': async (request) => {
      named(request);
      const text = Buffer.from(await request.body()).toString();
      await replicas.catchUp();
      const { id, subject } = await takeStatement(text, named(request), context);
      await sweep();
      const facts = named(request);
      const change = facts.changes.find(({ set }) => set === subject);
      return { id, ...(change && { change: summaryOf(change, facts, request.identity, context) }) };
    },
    'GET /v1/statements': async (request) => {
      const { name } = named(request).environment;
      await replicas.catchUp();
      const own = deliveries.published().filter(({ bytes }) => claimOf(bytes)?.environment === name);
      return { statements: own.map(({ bytes }) => Buffer.from(bytes).toString('base64')) };
    },
  };
}
