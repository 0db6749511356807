// SPDX-License-Identifier: Apache-2.0
// The server's side of `deploy` and `approve`: it keeps the changes that wait, takes approvals, and releases a change when nothing is missing.
// - endpoint.ts identifies the caller and reads the body. routes.ts answers each route.
// - checks.ts checks and records a change, through `../check`. statements.ts stores what people sign, and rollbacks.
// - store.ts keeps the requests, and replicas.ts makes all replicas read them. context.ts has the parts that they share.
// - releases.ts says when a waiting change is checked again. warming.ts does the slow parts of a release while the change still waits.
// engine/delivery/request computes the state of a change, and says which stored checks are spent.
import { EventEmitter } from 'node:events';
import { repeat } from '../../../base/async.ts';
import { failureOf } from '../../../base/error.ts';
import { isSpent } from '../../../engine/delivery/request/spent.ts';
import type { ChangeSummary, SetContent } from '../../../engine/delivery/request/view.ts';
import { askedBefore } from './checks.ts';
import { type ChangesContext, type ChangesOptions, environmentsOf, factsOf, summaryOf } from './context.ts';
import { openReleases } from './releases.ts';
import { openReplicas } from './replicas.ts';
import { type ChangeRoutes, openRoutes } from './routes.ts';
import { openRequestStore } from './store.ts';
import { openWarming } from './warming.ts';

export { isChangesPath, openChangesEndpoint } from './endpoint.ts';

/** The requested changes, for the web UI. */
export interface Requests {
  /** The latest changes of each environment, with the newest first. */
  list(): readonly ChangeSummary[];
  content(environment: string, set: string): Promise<SetContent | undefined>;
}

export interface ChangesService extends Requests {
  readonly routes: ChangeRoutes;
  readonly context: ChangesContext;
  askedBefore(environment: string): ReturnType<typeof askedBefore>;
  /** Makes all replicas read a statement that was stored in another way, and releases the changes that are due. Never rejects. */
  statementsChanged(): Promise<void>;
  close(): Promise<void>;
}

/** Statements also arrive in the Project's folder and in other record sources, and soaks and freezes end without an event. */
const SWEEP_MS = 2_000;
const PRUNE_MS = 60_000;

/** The states are computed in the thread that answers admissions. */
const MOST_LISTED = 500;

export function openChanges(options: ChangesOptions): ChangesService {
  const { place, signer, deliveries, log } = options;
  const events = new EventEmitter().setMaxListeners(0);
  const warn = (message: string): void => log({ level: 'warn', event: 'change', message });
  let last = { message: '', atMs: 0 };
  const failed = (error: unknown): void => {
    const message = `requested changes cannot go on: ${failureOf(error).message}`;
    if (message === last.message && performance.now() - last.atMs < 60_000) return;
    last = { message, atMs: performance.now() };
    warn(message);
  };
  const store = openRequestStore(place, signer, (name) =>
    warn(`${JSON.stringify(name)} does not count: this server has not signed it`),
  );
  const isNeeded = (): boolean => environmentsOf(options).length > 0;
  const read = async (): Promise<void> => {
    await Promise.all([store.catchUp(), deliveries.readOwnSource()]);
    await options.useStatements();
    events.emit('change');
    options.onChange();
  };
  const replicas = openReplicas({ url: place.url, read, isNeeded, failed });
  const context: ChangesContext = { ...options, store, replicas, troubles: new Map() };
  /** The facts of the environments that have requests. */
  const known = () => {
    const asked = new Set(store.changes().map(({ environment }) => environment));
    return environmentsOf(options)
      .filter((name) => asked.has(name) && deliveries.timelineOf(name) !== undefined)
      .map((name) => factsOf(name, context));
  };
  const releases = openReleases(context, { known, failed });
  const sweep = releases.afterSignatures;
  const warm = openWarming(context);
  let prunedMs = Number.NEGATIVE_INFINITY;
  const prune = async (): Promise<void> => {
    if (performance.now() - prunedMs < PRUNE_MS) return;
    const all = known();
    if (all.length > 0) prunedMs = performance.now();
    await store.prune((check) =>
      all.some((facts) => facts.environment.name === check.environment && isSpent(check, facts)),
    );
  };
  let isRead = false;
  const stop = repeat(0, async () => {
    try {
      if (isNeeded() && !isRead) await replicas.catchUp();
      isRead = isNeeded();
      await sweep();
      await warm(known());
      await prune();
    } catch (error) {
      failed(error);
    }
    return SWEEP_MS;
  });
  const stopClock = repeat(SWEEP_MS, async () => {
    if (isRead) await releases.afterTime().catch(failed);
    return SWEEP_MS;
  });
  return {
    context,
    askedBefore: (name) =>
      askedBefore(
        store.changes().filter((one) => one.environment === name),
        options.now(),
      ),
    routes: openRoutes(context, { events, sweep }),
    list: () =>
      known()
        .flatMap((facts) =>
          facts.changes.slice(0, MOST_LISTED).map((one) => summaryOf(one, facts, {}, context)),
        )
        .sort((a, b) => b.time.localeCompare(a.time)),
    content: async (environment, set) => {
      const change = store.changes().find((one) => one.environment === environment && one.set === set);
      if (change === undefined) return undefined;
      const { listing, objects, record } = await store.contentOf(change);
      return { listing, objects, record };
    },
    statementsChanged: async () => {
      if (isNeeded()) await replicas.announce().then(replicas.catchUp).then(sweep).catch(failed);
    },
    close: async () => {
      stop();
      stopClock();
      await replicas.close();
      await store.close();
    },
  };
}
