// SPDX-License-Identifier: Apache-2.0
// Implements `Changes`, through which the web UI lists changes and finds their stages. A change is one set of objects in one environment.
// Each method takes the cached view of the environment, and calls the file that computes the result.
import { at, textsAt } from '../../base/json/fields.ts';
import { parseJsonBytes } from '../../base/json/parse.ts';
import { isInForce } from '../../engine/delivery/timeline/timeline.ts';
import { readListing } from '../../engine/record/listing.ts';
import {
  type Change,
  type ChangeDetail,
  type Changes,
  type RequestContent,
  type Scope,
  type Site,
  sees,
} from '../site/index.ts';
import { lastApprovedIn, pendingIn, runningIn } from './current.ts';
import { historyAt } from './earlier.ts';
import { latestCheckOf, otherVersionsOf, releaseOf } from './history.ts';
import { listChanges } from './list.ts';
import { WAIT_MS } from './stage.ts';
import { stalledIn } from './stalled.ts';
import { eventsAt } from './timelines.ts';
import { type EnvironmentView, openViews } from './view.ts';

const MOST_ALIKE = 20;

/** Nothing is read before the first call. Each method rejects with {AttestError} LEDGER_* */
export function openChanges(site: Omit<Site, 'changes'>): Changes {
  const views = openViews(site);

  /** The environments of a scope in which something may wait. Checks of other Projects can name environments that this one lacks. */
  async function environmentsWithPending(scope: Scope): Promise<ReadonlySet<string>> {
    if (scope !== 'all' && scope.length === 1) return new Set(scope);
    const from = site.host.now().getTime() - WAIT_MS;
    const counted = site.records.count({ scope, phase: 'check', from }, ['environment']);
    const requests = (await site.server?.requests()) ?? [];
    return new Set([
      ...counted.flatMap(({ keys, pending }) => (pending > 0 && keys.environment) || []),
      ...requests.flatMap(({ state, environment }) =>
        state === 'waiting' && sees(scope, environment) ? environment : [],
      ),
    ]);
  }

  return {
    list: (query) => listChanges(site.records, views, query),
    find: async (environment, set) => (await views.of(environment)).change(set),
    async withId(scope, digits) {
      const checked = site.records.list(
        { scope, isLatestCheck: true, setPrefix: digits },
        { limit: MOST_ALIKE },
      ).records;
      const bundled = [...(await views.published())].flatMap(([environment, { bySet }]) =>
        sees(scope, environment)
          ? [...bySet.keys()].filter((set) => set.startsWith(digits)).map((set) => ({ environment, set }))
          : [],
      );
      const changes = new Map<string, Change>();
      for (const { environment, set = '' } of [...checked, ...bundled]) {
        const change =
          environment === undefined ? undefined : await (await views.of(environment)).change(set);
        if (change !== undefined && changes.size < MOST_ALIKE) changes.set(`${set} ${environment}`, change);
      }
      return [...changes.values()];
    },
    async waiting(scope) {
      const changes: Change[] = [];
      for (const name of await environmentsWithPending(scope))
        changes.push(...(await (await views.of(name)).cachedList('pending', pendingIn)));
      return changes
        .filter(({ stage }) => stage === 'waiting')
        .sort((a, b) => a.since.localeCompare(b.since));
    },
    stalled: async (environment) => (await views.of(environment)).cachedList('stalled', stalledIn),
    running: async (environment) => (await views.of(environment)).cachedList('running', runningIn),
    lastApproved: async (environment) =>
      (await (await views.of(environment)).cachedList('last', lastApprovedIn))[0],
    async before({ environment, set }) {
      const view = await views.of(environment);
      const own = (await releaseOf(view, set)) ?? (await checkOf(view, set));
      if (own === undefined) return undefined;
      for await (const version of otherVersionsOf(view, own, { side: 'older', isReleased: true })) {
        const earlier = await view.change(version.set);
        const undoneAt = earlier?.way.find(({ step }) => step === 'rolled-back')?.time;
        if (undoneAt === undefined || (own.isRelease && own.time <= Date.parse(undoneAt))) return earlier;
      }
      return undefined;
    },
    statementOf: async ({ environment, set }) => (await checkOf(await views.of(environment), set))?.statement,
    detailOf: async ({ environment, set }) => detailOf(await views.of(environment), set),
    async objectsOf({ environment, set }) {
      const record = (await views.of(environment)).published.bySet.get(set)?.[0]?.record;
      const bundle = record === undefined ? undefined : await site.server?.approvedSet(record);
      if (bundle === undefined || bundle.refusal !== undefined)
        return objectsIn(await site.server?.requestContent(environment, set));
      return new Map([...bundle.objects].map(([id, { json }]) => [id, json]));
    },
    refused: async (environment) => (await views.of(environment)).published.refused,
    timelines: async (environment) => (await views.of(environment)).timelines,
    drift: async (environment) => (await views.of(environment)).drift(),
    history: async (environment, time) => historyAt(await views.of(environment), time),
    isByWebhook: async (environment, entry) =>
      (await eventsAt(site.records, entry, (await views.of(environment)).keys)) !== undefined,
    close: async () => views.close(),
  };
}

/** Each line of a request's objects belongs to the same line of its listing. The diff compares each object with its digest in the record. */
function objectsIn(content: RequestContent | undefined): ReadonlyMap<string, Uint8Array> | undefined {
  const [lines, listed] = [content?.objects.split('\n'), content && readListing(content.listing)];
  return listed && new Map(listed.objects.map(({ id }, index) => [id, Buffer.from(lines?.[index] ?? '')]));
}

async function checkOf(view: EnvironmentView, set: string) {
  const ref = latestCheckOf(view, set);
  return ref && view.check(ref);
}

async function detailOf(view: EnvironmentView, set: string): Promise<ChangeDetail | undefined> {
  const check = await checkOf(view, set);
  if (check === undefined) return undefined;
  const { decision, outline } = check;
  const report = await reportOf(view, set);
  return {
    decision,
    objects: outline && new Map([...outline.objects].map(([id, { digest }]) => [id, digest])),
    deletes: [...(outline?.deletes ?? [])],
    missing: textsAt(report, 'missing'),
    extra: textsAt(report, 'extra'),
    unreadable: textsAt(report, 'unreadable'),
    unconfirmed: textsAt(report, 'unconfirmed'),
    unready: textsAt(report, 'unready'),
  };
}

/** The webhook's latest signed report on a set in force, which lists its missing and left-over objects. Undefined if there is none. */
async function reportOf(
  { site, environment, keys, timelines }: EnvironmentView,
  set: string,
): Promise<unknown> {
  const starts = timelines.flatMap(
    ({ timeline }) => (isInForce(timeline, set) && timeline.started.get(set)?.time) || [],
  );
  for (const { entry } of site.records.list({ scope: [environment], kind: 'applied', set }, { limit: 5 })
    .records) {
    const read = await eventsAt(site.records, entry, keys);
    if (read === undefined || !starts.some((time) => time <= read.time)) continue;
    const row = await site.records.row(entry);
    return row && at(parseJsonBytes(row.payload), 'predicate');
  }
  return undefined;
}
