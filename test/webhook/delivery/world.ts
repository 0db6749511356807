// SPDX-License-Identifier: Apache-2.0
// The delivery check with real bundles and Kubernetes' own defaults, but with a clock, a ledger and a cluster that are plain values.
import { afterAll } from '@jest/globals';
import type { Environment, Project } from '../../../engine/config/project.ts';
import { derive, type StoredObjects } from '../../../engine/delivery/actor/derive/index.ts';
import type { Order } from '../../../engine/delivery/bundle/set.ts';
import { expectObjects } from '../../../engine/delivery/compare/index.ts';
import { type Inspection, isSecretId } from '../../../engine/delivery/drift/index.ts';
import type { Delivery } from '../../../engine/delivery/outcome.ts';
import type { Situation } from '../../../engine/delivery/situation.ts';
import { APPLIED_TYPE } from '../../../engine/delivery/timeline/applied.ts';
import { heldSetsOf } from '../../../engine/delivery/timeline/removals.ts';
import { storedEvent } from '../../../engine/delivery/timeline/starts.ts';
import { readEvents } from '../../../engine/delivery/timeline/statements.ts';
import { isInForce, openDrift } from '../../../engine/delivery/timeline/timeline.ts';
import type { JsonObject } from '../../../engine/manifest/index.ts';
import { findInstallation } from '../../../project/installation.ts';
import {
  type Derivations,
  openDerivation,
  unwatchedObjects,
} from '../../../webhook/admission/owners/index.ts';
import { parseReview } from '../../../webhook/admission/review.ts';
import { openCatalogues } from '../../../webhook/delivery/catalogues.ts';
import { openDriftReporter } from '../../../webhook/delivery/cluster/drift.ts';
import { checkAdmissionDelivery } from '../../../webhook/delivery/deliver.ts';
import { openTimelineJournal } from '../../../webhook/delivery/journal.ts';
import { openTimekeeper } from '../../../webhook/delivery/timekeeper.ts';
import {
  type BundleOptions,
  later,
  NOW,
  openApprover,
  PRODUCTION,
} from '../../engine/delivery/bundle/approved.ts';
import { idOfStored, viewOf } from './view.ts';

type ApprovedSet = NonNullable<Awaited<ReturnType<typeof approver.verify>>>;

const { toolchain } = findInstallation();
const approver = openApprover();
afterAll(() => approver.close());

export const UID = '11111111-1111-1111-1111-111111111111';

/** An object of the namespace `shop`. */
export interface Thing extends JsonObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: JsonObject & { readonly name: string };
}

/** How a request differs from a real one by `ci`. */
export interface Asking {
  readonly user?: string;
  readonly dryRun?: boolean;
  /** Set if the request goes through although it is denied, as during a break-glass. */
  readonly isForced?: boolean;
  /** Set if the API server refuses the write after the webhook has allowed it, as for a quota. */
  readonly isRefused?: boolean;
}

/** What a world starts with. */
export interface WorldOptions {
  readonly environment?: Partial<Environment>;
  readonly project?: Partial<Project>;
  /** The objects that the webhook reads in order to check a derived write. Without them, it has no connection. */
  readonly owners?: StoredObjects;
  /** Whether the webhook reads the stored objects back. */
  readonly readsCluster?: boolean;
  /** Whether the replicas expect each other, as with a ledger in PostgreSQL. */
  readonly isShared?: boolean;
}

const derivationWith = (owners: StoredObjects | undefined): Pick<Derivations, 'evaluate'> =>
  owners === undefined
    ? openDerivation({ api: undefined, log: () => undefined })
    : { evaluate: (request, settings) => derive(request, settings, owners) };

const DELIVERERS = [
  { name: 'ci', users: ['ci'], tools: ['helm'] },
  { name: 'gitops', users: ['gitops'], tools: ['flux'], rollback: true },
] as const;

const noServerFacts = (): Pick<Situation, 'staleSource' | 'account'> => ({});

const idOf = ({ apiVersion, kind, metadata }: Thing): string => `${apiVersion}/${kind}/${metadata.name}`;

async function withDefaults(thing: Thing): Promise<object> {
  if (thing.kind === 'Secret') return thing;
  const [expected] = await expectObjects([Buffer.from(JSON.stringify(thing))], { toolchain });
  return expected?.defaulted ?? thing;
}

/** The findings of an answer, each as `rule` or `rule path`, and only denials if there are any. */
export function rulesOf({ findings }: Delivery): readonly string[] {
  const denials = findings.filter(({ result }) => result === 'fail');
  return (denials.length > 0 ? denials : findings).map(({ rule, path }) =>
    [rule.replace('delivery.', ''), ...(path === undefined ? [] : [path])].join(' '),
  );
}

export async function openWorld(options: WorldOptions = {}) {
  const environment: Environment = { ...PRODUCTION, ...options.environment };
  const project: Project = {
    ...approver.project,
    deliverers: DELIVERERS,
    ...options.project,
    environments: [environment],
  };
  const protection = { found: { project, directory: '.' }, only: undefined, policies: new Map() };
  const world = {
    time: NOW,
    sets: new Map<string, ApprovedSet>(),
    orders: [] as Order[],
    stored: new Map<string, object>(),
    ledger: [] as string[],
    isLedgerDown: false,
    /** The clock that never jumps. */
    steadyMs: 0,
    /** The kinds that the webhook may not read. */
    forbidden: new Set<string>(),
    server: noServerFacts(),
  };
  const now = (): Date => world.time;
  const catalogues = openCatalogues(toolchain);
  const poll = (): Promise<void> =>
    catalogues.use({ sets: [...world.sets.values()], orders: world.orders }, [environment]);
  const refuseIfDown = (): void => {
    if (world.isLedgerDown) throw new Error('the ledger is down');
  };

  const inspect = (situation: Situation): Inspection => ({
    ...{ situation, project, definitions: undefined, cluster: viewOf(world.stored, world.forbidden) },
    ...{ needsRecord: () => true, isBuiltIn: () => false },
  });

  /** Starts a replica, in the cluster with this uid. */
  async function replica(uid = UID) {
    const record = async (statement: string): Promise<void> => {
      refuseIfDown();
      world.ledger.push(statement);
    };
    const read = async ({ from = 0 }) => {
      refuseIfDown();
      const statements = world.ledger.flatMap((text, entry) => {
        const events = entry < from ? undefined : readEvents(Buffer.from(text));
        return events === undefined ? [] : [{ ...events, entry }];
      });
      return { statements, size: world.ledger.length, ignored: 0 };
    };
    const log = (): void => undefined;
    const journal = openTimelineJournal({ reader: { read }, record, log, now });
    const share = async (): Promise<void> => undefined;
    const timekeeper = openTimekeeper({
      journal,
      catalogues,
      cluster: () => ({ uid }),
      server: () => world.server,
      inspect: options.readsCluster ? inspect : undefined,
      ...{ deferMs: Number(options.isShared ?? 0), steadyMs: () => world.steadyMs },
      record,
      share,
      log,
      now,
    });
    journal.follow([timekeeper.timelineIdOf(environment)], []);
    await journal.catchUp();
    const frame = {
      ...{ protection, timekeeper, catchUp: journal.catchUp, definitions: undefined },
      derivation: derivationWith(options.owners),
      freezing: { project, now, stored: options.owners ?? unwatchedObjects(undefined, log) },
      ...{ sourcesAge: () => 'read 1 s ago', kindOf: () => undefined, place: async () => undefined },
    };

    const inspection = (): Inspection => inspect(timekeeper.situationOf(environment, protection));
    const storedIds = (): readonly string[] => [...world.stored.values()].map(idOfStored);
    const drift = openDriftReporter({ record, onReported: () => undefined, settleMs: 0 });

    /** Does what the server does when a watch has brought an object. */
    async function startAnnounced(): Promise<void> {
      if (!options.readsCluster) return;
      for (const event of storedIds().flatMap((id) => storedEvent(id, inspection()) ?? []))
        timekeeper.note(environment, event);
      await timekeeper.startAnnounced(environment, protection);
    }

    /** Sends a request, and returns a function that ends it as the server would. */
    async function begin(
      thing: Thing,
      request: object,
      { user = 'ci', dryRun = false, isForced = false, isRefused = false }: Asking,
    ) {
      const [group = '', version = ''] = thing.apiVersion.includes('/')
        ? thing.apiVersion.split('/')
        : ['', thing.apiVersion];
      const asked = {
        ...{ uid: 'u', name: thing.metadata.name, namespace: 'shop', userInfo: { username: user }, dryRun },
        kind: { group, version, kind: thing.kind },
        resource: { group, version, resource: `${thing.kind.toLowerCase()}s` },
        ...request,
      };
      const body = JSON.stringify({
        apiVersion: 'admission.k8s.io/v1',
        kind: 'AdmissionReview',
        request: asked,
      });
      const own = asked.namespace === 'unmapped' ? undefined : environment;
      const delivered = await checkAdmissionDelivery(parseReview(Buffer.from(body)), own, frame);
      if (delivered === undefined && own !== undefined)
        return async (): Promise<Delivery> => ({ findings: [] });
      if (delivered === undefined) throw new Error('the request was not checked');
      return async (store: () => void): Promise<Delivery> => {
        if (isForced || delivered.delivery.findings.every(({ result }) => result !== 'fail')) {
          await delivered.onAllowed?.();
          if (!dryRun && !isRefused) store();
          await startAnnounced();
        }
        return delivered.delivery;
      };
    }

    async function beginApply(thing: Thing, asking: Asking = {}): Promise<() => Promise<Delivery>> {
      const [object, oldObject] = [await withDefaults(thing), world.stored.get(idOf(thing))];
      const end = await begin(
        thing,
        { operation: oldObject ? 'UPDATE' : 'CREATE', object, oldObject },
        asking,
      );
      return () => end(() => world.stored.set(idOf(thing), object));
    }

    return {
      beginApply,
      handOver: () => timekeeper.handOver(now()),
      inspection,
      heldSets: () => heldSetsOf(timekeeper.situationOf(environment, protection)),
      apply: async (thing: Thing, asking?: Asking) => (await beginApply(thing, asking))(),
      remove: async (thing: Thing, asking: Asking = {}) => {
        const oldObject = world.stored.get(idOf(thing)) ?? thing;
        return (await begin(thing, { operation: 'DELETE', oldObject }, asking))(() =>
          world.stored.delete(idOf(thing)),
        );
      },
      send: async (thing: Thing, request: object, asking: Asking = {}) =>
        (await begin(thing, request, asking))(() => undefined),
      inForce: (): readonly string[] => {
        const { timeline } = inspection().situation;
        return [...timeline.started.keys()].filter((set) => isInForce(timeline, set));
      },
      /** Runs one turn and compares everything. Returns the open drift, each as its kind, id, paths and person. */
      async drift(): Promise<readonly string[]> {
        await journal.catchUp();
        await timekeeper.advance(environment, protection, () => true);
        const { timeline } = inspection().situation;
        const ids = [...timeline.claims.keys(), ...storedIds(), ...timeline.drift.keys()];
        await drift.report(
          ids.filter((id) => !isSecretId(id)),
          inspection(),
          timekeeper.timelineIdOf(environment),
        );
        return openDrift(timeline).map(({ kind, id, paths, by }) =>
          [kind, id, ...paths, ...(by === undefined ? [] : [by.user, by.under])].join(' '),
        );
      },
      /** One turn of the server's loop. */
      tend: async (): Promise<void> => {
        await journal.catchUp();
        await timekeeper.advance(environment, protection, (id) => !id.includes('/Unsent/'));
      },
    };
  }

  const first = await replica();
  const pass = (hours: number): void => {
    world.time = later(hours, world.time);
  };

  /** Has a set approved one minute from now, and lets the webhook know it. */
  async function publish(objects: readonly Thing[], bundle: BundleOptions = {}): Promise<ApprovedSet> {
    pass(1 / 60);
    const { files } = await approver.bundle(objects, { time: world.time, ...bundle });
    const set = await approver.verify(files, { now: world.time });
    if (set === undefined) throw new Error('the bundle is for another environment');
    world.sets.set(set.record, set);
    await poll();
    return set;
  }

  return Object.assign(world, first, {
    ...{ replica, publish, pass, poll },
    /** Publishes a set and applies all of it. */
    async deploy(objects: readonly Thing[], bundle?: BundleOptions): Promise<ApprovedSet> {
      const set = await publish(objects, bundle);
      for (const thing of objects) {
        const answer = await first.apply(thing);
        if (answer.findings.some(({ result }) => result === 'fail')) throw new Error(JSON.stringify(answer));
      }
      return set;
    },
    /** Puts an object into the cluster without asking the webhook. */
    async plant(thing: Thing): Promise<void> {
      world.stored.set(idOf(thing), await withDefaults(thing));
    },
    /** Changes what the sources say about a record. */
    async change(set: ApprovedSet, changes: Partial<ApprovedSet> | 'gone'): Promise<void> {
      if (changes === 'gone') world.sets.delete(set.record);
      else world.sets.set(set.record, { ...set, ...changes });
      await poll();
    },
    async order(order: Order): Promise<void> {
      world.orders.push(order);
      await poll();
    },
    /** The `applied/v1` statements so far, as status, missing and extra objects. */
    reports: (): readonly unknown[] =>
      world.ledger
        .map((text) => JSON.parse(text))
        .filter(({ predicateType }) => predicateType === APPLIED_TYPE)
        .map(({ predicate: { status, missing, extra } }) => [status, ...missing, ...extra]),
  });
}

export type World = Awaited<ReturnType<typeof openWorld>>;
