// SPDX-License-Identifier: Apache-2.0
// Caches the changes of each environment for the web UI. A view is rebuilt when the ledger, the Project, a request or a signed statement
// changes, and at least every 30 seconds.
import { sharedRuns } from '../../base/async.ts';
import { isProtected } from '../../engine/config/delivery.ts';
import { environmentAnywhere } from '../../engine/config/environments.ts';
import type { ChangeSummary } from '../../engine/delivery/request/view.ts';
import type { SignedDrift } from '../../reports/summary/summary.ts';
import type { Change, RecordFilter, Site } from '../site/index.ts';
import { openAdmissions } from './admitted.ts';
import { openChecks } from './checks.ts';
import { type ChangeContext, isIndexComplete } from './context.ts';
import { signedDriftIn } from './drift.ts';
import { followKeys, type TrustedRecordKeys } from './keys.ts';
import { openLruCache } from './lru_cache.ts';
import { NOTHING_PUBLISHED, type PublishedBundles, readPublished } from './published.ts';
import { openSettled } from './settled.ts';
import { followTimelines, TIMELINE_KINDS } from './timelines.ts';

/** A snapshot of one environment (keys, change bundles, statements, timelines), with the changes that were computed from it. */
export interface EnvironmentView extends ChangeContext {
  change(set: string): Promise<Change | undefined>;
  drift(): Promise<SignedDrift | undefined>;
  /** Computes a list once for this view. */
  cachedList(
    name: string,
    make: (view: EnvironmentView) => Promise<readonly Change[]>,
  ): Promise<readonly Change[]>;
}

export interface EnvironmentViews {
  of(environment: string): Promise<EnvironmentView>;
  /** The change bundles of all environments. */
  published(): Promise<ReadonlyMap<string, PublishedBundles>>;
  close(): void;
}

/** Approvals and releases expire, so no view is older than this. */
const FRESH_MS = 30_000;
const MOST_CHANGES = 2_000;
const MOST_ENVIRONMENTS = 10_000;

/** Outlives the views of one environment: the reader of the webhook's events, the cache of finished changes, and the last view. */
interface Slot {
  readonly timelines: ReturnType<typeof followTimelines>;
  readonly settled: ReturnType<typeof openSettled>;
  last?:
    | { readonly mark: string; readonly keys: TrustedRecordKeys; readonly view: Promise<EnvironmentView> }
    | undefined;
}

export function openViews(site: Omit<Site, 'changes'>): EnvironmentViews {
  const [keysNow, check, imagesAt] = [followKeys(site), openChecks(site), openAdmissions(site.records)];
  const slots = openLruCache<Slot>(MOST_ENVIRONMENTS);
  let bundles = memoize<ReadonlyMap<string, PublishedBundles>>();
  let version = 0;
  // A page asks for each environment several times, and a cache key takes six queries. It holds while the index is the same.
  const cacheKeys = new Map<string, { readonly stamp: string; readonly key: string }>();
  const close = site.updates.listen((subject) => {
    cacheKeys.clear();
    if (subject !== 'statements' && subject !== 'project') return;
    version += 1;
    bundles = memoize();
  });
  const published = () => bundles('all', () => readPublished(site));
  // A page asks for many environments at once.
  let requested = new Map<string, ChangeSummary[]>();
  const readRequests = sharedRuns(async () => {
    requested = Map.groupBy((await site.server?.requests()) ?? [], ({ environment }) => environment);
  });
  const isUntroubled = (): boolean => site.records.progress().trouble === undefined;

  /** A cache key that changes with each record that can change a stage. */
  function cacheKeyOf(environment: string, requiresRecord: boolean, now: number): string {
    const filters: readonly Omit<RecordFilter, 'scope'>[] = requiresRecord
      ? [{ phase: 'check' }, ...TIMELINE_KINDS.map((kind) => ({ kind }))]
      : [{ phase: 'check' }, { phase: 'admission' }];
    const newest = filters.map(
      (one) => site.records.list({ scope: [environment], ...one }, { limit: 1 }).records[0]?.entry,
    );
    // A coverage gap may name several environments.
    const other = site.records.list({ scope: 'all', kind: 'other' }, { limit: 1 }).records[0]?.entry;
    return [
      version,
      isUntroubled(),
      isIndexComplete(site.records),
      other,
      Math.floor(now / FRESH_MS),
      ...newest,
    ].join(' ');
  }

  function knownCacheKeyOf(environment: string, requiresRecord: boolean, now: number): string {
    const stamp = JSON.stringify([site.records.progress(), requiresRecord, Math.floor(now / FRESH_MS)]);
    const known = cacheKeys.get(environment);
    if (known?.stamp === stamp) return known.key;
    const key = cacheKeyOf(environment, requiresRecord, now);
    if (cacheKeys.size >= MOST_ENVIRONMENTS) cacheKeys.clear();
    cacheKeys.set(environment, { stamp, key });
    return key;
  }

  /** Returns the last view while its cache key (`mark`) and the trusted keys are the same. Otherwise it builds the next one. */
  async function of(environment: string): Promise<EnvironmentView> {
    const [keys, now] = [await keysNow(), site.host.now().getTime()];
    await readRequests();
    const requests = requested.get(environment) ?? [];
    const declared =
      keys.project && environmentAnywhere({ environments: keys.project.environments }, environment);
    const requiresRecord = declared !== undefined && isProtected(declared);
    const slot = slots.get(environment) ?? {
      timelines: followTimelines(site.records, environment),
      settled: openSettled(),
    };
    slots.set(environment, slot);
    const states = requests.map(({ set, state, note }) => `${set}:${state}:${state === 'waiting' && note}`);
    const [mark, before] = [`${knownCacheKeyOf(environment, requiresRecord, now)} ${states}`, slot.last];
    if (before?.mark === mark && before.keys === keys) return before.view;
    const read = async (): Promise<EnvironmentView> => {
      // The views of an environment are built one at a time, because they share the reader of timelines.
      await before?.view.catch(() => undefined);
      const hasNoHoles = isUntroubled();
      const watched =
        requiresRecord || keys.project === undefined ? await slot.timelines(keys, now, hasNoHoles) : [];
      const context: ChangeContext = {
        ...{ site, environment, keys, now, imagesAt, hasNoHoles, isProtected: requiresRecord },
        published: (await published()).get(environment) ?? NOTHING_PUBLISHED,
        requests: new Map(requests.map((one) => [one.set, one])),
        signed: (await site.people.gathered(environment)).signed,
        timelines: requiresRecord ? watched : [],
        watched,
        check: (ref) => check(ref, keys),
      };
      return viewOf(context, slot.settled(context));
    };
    const view = read();
    slot.last = { mark, keys, view };
    view.catch(() => {
      if (slot.last?.view === view) slot.last = undefined;
    });
    return view;
  }

  return { of, published, close };
}

function viewOf(context: ChangeContext, find: EnvironmentView['change']): EnvironmentView {
  const [changes, lists] = [memoize<Change | undefined>(), memoize<readonly Change[]>()];
  const drift = memoize<SignedDrift | undefined>();
  const view: EnvironmentView = {
    ...context,
    drift: () => drift('', () => signedDriftIn(context)),
    change: (set) => changes(set, () => find(set)),
    cachedList: (name, make) => lists(name, () => make(view)),
  };
  return view;
}

/** Returns a function that computes each value once. A failure is not remembered. */
function memoize<Value>(): (key: string, make: () => Promise<Value>) => Promise<Value> {
  const cache = openLruCache<Promise<Value> | undefined>(MOST_CHANGES);
  return (key, make) => {
    const cached = cache.get(key);
    if (cached !== undefined) return cached;
    const made = make();
    cache.set(key, made);
    made.catch(() => cache.set(key, undefined));
    return made;
  };
}
