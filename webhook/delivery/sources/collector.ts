// SPDX-License-Identifier: Apache-2.0
// The work of the worker thread for record sources: the registries, folders and ledgers in which pipelines publish approved change bundles
// and signed statements. The main thread schedules two calls. `poll` downloads and verifies the new entries of one source. `review`
// verifies outdated results again, and returns the changes since its last call.
import type { RegistryAccess } from '../../../attest/oci/index.ts';
import { registryAccess } from '../../../project/bundles/registry.ts';
import { type ItemId, itemFile, itemName } from '../../../project/changes/items.ts';
import { openStore, type Store } from '../../../project/changes/stores/index.ts';
import { ordersOf } from '../../../project/people/orders.ts';
import { openSourceCache } from './cache.ts';
import type { PolledSource, PollResult, SourcesUpdate, SourcesWorkerConfig } from './messages.ts';
import {
  type ItemVerifier,
  openSourcePoller,
  RETRY_MS,
  type SourcePoller,
  safeMessageOf,
} from './polling.ts';
import { followProjectFolder } from './project_folder.ts';
import { openSetVerifier, type VerificationBasis } from './sets.ts';
import { openStatementStore, withoutExpired } from './statements.ts';

export interface Collector {
  /** Replaces the Project and its sources. Returns the cached state of each source by its address. */
  use(config: SourcesWorkerConfig): Promise<ReadonlyMap<string, PollResult>>;
  /** Polls the source at an address. Undefined if the Project no longer lists it. */
  poll(at: string, now: Date): Promise<PollResult | undefined>;
  /** Returns the changes since the last call. Calls must not overlap. */
  review(now: Date, inForce?: ReadonlySet<string>): Promise<SourcesUpdate>;
}

/** One source: its address, its poller, and the client that reads and writes it (`store`), which is opened at first use. */
interface FollowedSource {
  readonly source: PolledSource;
  readonly polling: SourcePoller;
  store?: Store;
}

/** Opens the collector with the cache in a state folder. It polls nothing until `use` is called. */
export function openCollector(state: string, first: SourcesWorkerConfig): Collector {
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const cache = openSourceCache(state, warn);
  const statements = openStatementStore(cache);
  const takeStatement: ItemVerifier['take'] = (item, now) => statements.take(item, config.found, now);
  const sets = openSetVerifier({ cache, takeStatement, isRevoked: statements.isRevoked, warn });
  const ownFiles = followProjectFolder();
  const isNew = changeDetector();
  let config = first;
  let followed = new Map<string, FollowedSource>();
  // The Project, policies and statements that change bundles are verified against. Replacing this object outdates every result.
  let basis: VerificationBasis | undefined;
  // The digests of the statements in `basis`.
  let digests = new Set<string>();
  // The basis for which `ordersAt` last verified the orders, and until when that result may be reused.
  let ordered: { readonly basis: VerificationBasis; readonly untilMs: number } | undefined;

  const idsOf = (kind: ItemId['kind']): readonly ItemId[] =>
    [...followed.values()].flatMap(({ polling }) => polling.ids()).filter((id) => id.kind === kind);
  const access = (): RegistryAccess =>
    registryAccess({ ...config.registry, host: { ...config.registry.host, now: () => new Date() } });
  const storeOf = (one: FollowedSource): Store => (one.store ??= openStore(one.source, access));
  const content: ItemVerifier = {
    has: (id) => (id.kind === 'change' ? cache.has(id) : statements.has(id)),
    take: (item, now) =>
      item.kind === 'change' ? sets.take(item, basis ?? basisAt(now), now) : takeStatement(item, now),
  };

  /**
   * The current inputs of a verification. The same object is returned until the Project, the statements or the UTC date change, so change
   * bundles are verified again at least daily. `subjects` are the digests that new statements name: `review` takes those first.
   */
  function basisAt(now: Date): VerificationBasis {
    const published = statements
      .among(idsOf('statement'))
      .map(({ file, item, claimed }) => ({ file, digest: item.digest, subject: claimed.subject }));
    const all = [...ownFiles(config.found), ...published];
    const added = all.filter(({ digest }) => !digests.has(digest));
    const next = new Set(all.map(({ digest }) => digest));
    const day = now.toISOString().slice(0, 10);
    if (basis?.day === day && added.length === 0 && next.size === digests.size) return basis;
    digests = next;
    const subjects = new Set(added.map(({ subject }) => subject));
    basis = { ...config, statements: all.map(({ file }) => file), subjects, day };
    return basis;
  }

  /** The orders, if they have changed: people's signed permissions to put an earlier set in force again (rollback, reinstatement). */
  async function ordersAt(now: Date, known: VerificationBasis): Promise<Pick<SourcesUpdate, 'orders'>> {
    if (ordered?.basis === known && now.getTime() < ordered.untilMs) return {};
    const orders = await ordersOf(known.statements, { ...known, now }).catch((error: unknown) => {
      warn(`rollbacks and reinstatements do not count: ${safeMessageOf(error)}`);
      return [];
    });
    ordered = { basis: known, untilMs: now.getTime() + RETRY_MS };
    return isNew('orders', JSON.stringify(orders)) ? { orders } : {};
  }

  /**
   * Copies the statements that are kept for ever (`held`), such as revocations, to the server's own database, where new replicas find them.
   */
  async function share(one: FollowedSource): Promise<void> {
    const there = new Set(one.polling.ids().map(itemName));
    for (const { item } of statements.held()) if (!there.has(itemName(item))) await storeOf(one).put(item);
  }

  const closeStores = (all: Iterable<FollowedSource>): Promise<unknown> =>
    Promise.allSettled([...all].map(({ store }) => store?.close()));

  return {
    use: async (next) => {
      const before = followed;
      [config, basis] = [next, undefined];
      // The main thread must rebuild its indexes for a new Project. Forgetting the last orders makes the next review report a change.
      isNew('orders', '');
      followed = new Map(
        next.sources.map((source) => {
          const earlier = before.get(source.at);
          const isSame = earlier !== undefined && earlier.source.isImplied === source.isImplied;
          return [
            source.at,
            { source, polling: isSame ? earlier.polling : openSourcePoller(source, cache, content) },
          ];
        }),
      );
      for (const { polling } of followed.values()) polling.reconsider();
      void closeStores(before.values());
      return new Map([...followed].map(([at, { polling }]) => [at, polling.status()]));
    },
    poll: async (at, now) => {
      const one = followed.get(at);
      const polled = await one?.polling.poll(() => storeOf(one), now);
      if (one === undefined || polled === undefined || at !== config.url || polled.failure || polled.hasMore)
        return polled;
      // This source is the server's own database (`config.url`) and was read completely, so the statements that it lacks are known.
      return share(one).then(
        () => polled,
        (error: unknown) => ({ ...polled, failure: safeMessageOf(error) }),
      );
    },
    review: async (now, inForce) => {
      const known = basisAt(now);
      const listed = [...new Set(idsOf('change').map(({ digest }) => digest))];
      const verdicts = await sets.review(listed, known, now, inForce);
      const orders = await ordersAt(now, known);
      // The published statements, and the waivers and revoked approvals inside change bundles. The cache on disk drops all files but these
      // and the listed change bundles.
      const all = statements.among([...idsOf('statement'), ...sets.waivers()]);
      const live = withoutExpired(all, now).map(({ file }) => file);
      const files = [...idsOf('change'), ...all.map(({ item }) => item)].map(itemFile);
      if (isNew('files', files.join())) cache.retain(new Set(files));
      return {
        ...verdicts,
        ...orders,
        ...(isNew('listed', listed.join()) ? { listed } : {}),
        ...(isNew('statements', live.map(({ name }) => name).join()) ? { statements: live } : {}),
        warnings: warnings.splice(0),
      };
    },
  };
}

/** Returns a function that says whether a text differs from the last one with the same name. */
function changeDetector(): (name: string, text: string) => boolean {
  const last = new Map<string, string>();
  return (name, text) => {
    const isSame = last.get(name) === text;
    last.set(name, text);
    return !isSame;
  };
}
