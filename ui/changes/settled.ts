// SPDX-License-Identifier: Apache-2.0
// Caches, for the web UI, the "settled" changes: those whose stage neither time nor a new approval can alter, such as applied or superseded
// ones. A new record evicts only the changes that it is about, so a busy ledger does not make the web UI recompute all of them.
import { isWorkload } from '../../engine/delivery/ids.ts';
import type { Change, IndexedRecord, Stage } from '../site/index.ts';
import { assembleChange } from './change.ts';
import type { ChangeContext } from './context.ts';
import { latestCheckOf } from './history.ts';

const SETTLED: readonly Stage[] = ['applying', 'admitted', 'applied', 'superseded', 'rolled-back'];
const MOST_CHANGES = 5_000;
/** After more new records than this, starting again is cheaper than reading them. */
const MOST_NEW = 1_000;

interface SettledEntry {
  readonly change: Change;
  readonly fingerprint: string;
  /** The change's set, application, project and objects. A new check or admission that shares one of them evicts the entry. */
  readonly terms: readonly string[];
}

/** One term for each given field. The field's position is its prefix, so that an application never matches a project of the same name. */
const termsOf = ({
  set,
  application,
  project,
  object,
}: Partial<Record<'set' | 'application' | 'project' | 'object', string>>) =>
  [set, application, project, object].flatMap((value, index) =>
    value === undefined ? [] : `${index} ${value}`,
  );

/** Sums up what the webhook's timelines, the change bundles and the request say about a set. A cached change needs the same sum. */
function fingerprintOf({ timelines, published, requests }: ChangeContext, set: string): string {
  const events = timelines.map(({ timeline: { started, replaced, reported, revoked } }) => [
    ...[started, replaced, reported].map((map) => map.get(set)?.time),
    reported.get(set)?.summary,
    revoked.size,
  ]);
  const bundles = (published.bySet.get(set) ?? []).map(({ record, revoked }) => [record, revoked?.message]);
  return [events, bundles, requests.get(set)?.state].join(' ');
}

/**
 * Opens the cache of one environment. Call the result with each new context (a snapshot of the environment): it evicts outdated changes,
 * and returns the lookup. Everything is evicted if the trusted keys changed, or if the index had unreadable entries ("holes").
 */
export function openSettled(): (context: ChangeContext) => (set: string) => Promise<Change | undefined> {
  const cache = new Map<string, SettledEntry>();
  const lastEntries = new Map<string, number>();
  let current: ChangeContext | undefined;

  /** The records of a phase that were added since the previous context. Undefined if they are too many. */
  function newIn({ site, environment }: ChangeContext, phase: string): readonly IndexedRecord[] | undefined {
    const [filter, after] = [{ scope: [environment], phase }, lastEntries.get(phase)];
    lastEntries.set(phase, site.records.list(filter, { limit: 1 }).records[0]?.entry ?? -1);
    const records =
      after === undefined ? undefined : site.records.list(filter, { limit: MOST_NEW, after }).records;
    return records?.length === MOST_NEW ? undefined : records;
  }

  return (context) => {
    const lists = (context.isProtected ? ['check'] : ['check', 'admission']).map((phase) =>
      newIn(context, phase),
    );
    if (current?.keys !== context.keys || current.hasNoHoles !== true || lists.includes(undefined))
      cache.clear();
    const touched = new Set(lists.flatMap((records) => (records ?? []).flatMap(termsOf)));
    // A new statement may revoke a release that is not applied yet.
    if (current?.signed !== context.signed)
      for (const [set, { change }] of cache) if (change.stage === 'released') cache.delete(set);
    if (touched.size > 0)
      for (const [set, { terms }] of cache) if (terms.some((term) => touched.has(term))) cache.delete(set);
    current = context;
    return async (set) => {
      const [fingerprint, cached] = [fingerprintOf(context, set), cache.get(set)];
      if (cached?.fingerprint === fingerprint) return cached.change;
      const change = await assembleChange(context, set);
      // "Released" means allowed but not applied yet. That stage expires only in a protected environment.
      const isSettled =
        change !== undefined &&
        (SETTLED.includes(change.stage) || (change.stage === 'released' && !context.isProtected));
      const terms = isSettled ? await termsFor(context, change) : undefined;
      // If a newer context exists, its eviction has already run, so this result may be outdated and is not cached.
      if (change === undefined || terms === undefined || current !== context) return change;
      cache.set(set, { change, fingerprint, terms });
      if (cache.size > MOST_CHANGES) cache.delete(cache.keys().next().value ?? '');
      return change;
    };
  };
}

/** The terms that evict a change. In a protected environment the set is enough, because the fingerprint covers the cluster. */
async function termsFor(context: ChangeContext, change: Change): Promise<readonly string[]> {
  if (context.isProtected) return termsOf({ set: change.set });
  const ref = latestCheckOf(context, change.set);
  const ids = [...((ref && (await context.check(ref)))?.outline?.objects.keys() ?? [])];
  const objects = ids.filter((id, index) => index === 0 || isWorkload(id));
  return [...termsOf(change), ...objects.flatMap((object) => termsOf({ object }))];
}
