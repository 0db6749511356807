// SPDX-License-Identifier: Apache-2.0
// The background work of a server that protects an environment. It opens the watches that the delivery check needs, and keeps each
// environment's timeline: the history of which approved sets are in force. Once a second, it reads the new events of other replicas from
// the ledger, records the events that are due, and compares the cluster with the sets in force.

import { setTimeout as sleep } from 'node:timers/promises';
import { sharedRuns, waitAtMost } from '../../base/async.ts';
import { failureOf } from '../../base/error.ts';
import { environmentOfNamespace, needsCluster } from '../../engine/config/namespaces.ts';
import type { CustomKind, Environment } from '../../engine/config/project.ts';
import { DRIFT_KINDS } from '../../engine/delivery/drift/predicates.ts';
import { splitObjectId } from '../../engine/delivery/ids.ts';
import type { Situation } from '../../engine/delivery/situation.ts';
import { countIncomplete } from '../../engine/delivery/timeline/progress.ts';
import { type HeldSet, heldSetsOf } from '../../engine/delivery/timeline/removals.ts';
import { isInForce, openDrift, type Timeline } from '../../engine/delivery/timeline/timeline.ts';
import type { Gap } from '../../engine/record/gap.ts';
import type { Connection } from '../../kube/index.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import { trustOf } from '../../project/people/standing.ts';
import { openDerivation } from '../admission/owners/index.ts';
import type { Log } from '../observability/log.ts';
import type { ServerRecorder } from '../recording/recording.ts';
import type { Catalogues } from './catalogues.ts';
import { type Inspector, openInspector } from './cluster/index.ts';
import { openDefinitions } from './definitions.ts';
import type { DeliveryCheckContext } from './deliver.ts';
import { openEventReader } from './event_reader.ts';
import { type ClusterIdentity, readClusterIdentity } from './identity.ts';
import { openTimelineJournal } from './journal.ts';
import { environmentOfRequest, type ProtectionSettings, protectedEnvironments } from './protection.ts';
import { openTimekeeper, type Timekeeper, type TimekeeperOptions } from './timekeeper.ts';

/** The ledger of the server, once it is open. */
export interface OpenLedger extends Pick<ServerRecorder, 'record' | 'settle'> {
  /** The key (SPKI DER) that signs the records. */
  readonly publicKey: Uint8Array;
}

export interface DeliveryControllerOptions extends Pick<TimekeeperOptions, 'server'> {
  readonly connection: Connection | undefined;
  readonly place: DeliveryCheckContext['place'];
  readonly location: LedgerLocation;
  readonly ledger: OpenLedger;
  readonly catalogues: Catalogues;
  /** The latest load of the Project. */
  readonly protection: () => ProtectionSettings;
  /** Whether the API server sends the writes of an object to the webhook. */
  readonly isSent: (id: string) => boolean;
  /** False while the approved sets are loaded for the first time. Their objects would look like drift. Default: always true. */
  readonly hasSets?: () => boolean;
  /** Called when the CustomResourceDefinitions of the cluster have changed. */
  readonly onDefinitions?: () => void;
  readonly log: Log;
  readonly now: () => Date;
}

export interface DeliveryController {
  /** The services that the check of one admission calls. `derivation` checks controllers' writes against the objects that own them. */
  partsFor(): Pick<DeliveryCheckContext, 'timekeeper' | 'derivation' | 'definitions' | 'kindOf' | 'catchUp'>;
  /** The sets in force of a protected environment. Undefined while this server does not know them, or if it serves no cluster. */
  heldSets(environment: string): readonly HeldSet[] | undefined;
  /** The timeline of a protected environment. Undefined while it cannot be read. */
  timelineOf(environment: string): Timeline | undefined;
  /** The sets and the timeline of a protected environment. Undefined while they cannot be read. */
  situationOf(environment: string): Situation | undefined;
  /** Reads the events that other replicas have recorded. */
  readTimelines(): Promise<void>;
  /** The custom kinds of the cluster. Empty without a connection. */
  customKinds(): readonly CustomKind[];
  /** Reads the ledger and records the events that are due. Never rejects. */
  runOnce(): Promise<void>;
  /**
   * For each environment, the number of sets in force whose last report found missing objects, or objects that should have been deleted.
   */
  incomplete(): readonly (readonly [string, number])[];
  /** The digests of the records whose sets are in force. */
  recordsInForce(): ReadonlySet<string>;
  /** For each environment and kind of drift, the number of objects. Empty without a connection. */
  drift(): readonly (readonly [string, string, number])[];
  /** For each environment, the resources that the server cannot read. Empty without a connection. */
  unreadable: Inspector['unreadable'];
  /** Compares everything after a coverage gap has ended. */
  compareAfter(gap: Required<Pick<Gap, 'from' | 'to'>>): void;
  /** For each watch, the milliseconds since the API server last confirmed it. */
  ages(): readonly (readonly [string, number])[];
  close(): Promise<void>;
}

const INTERVAL_MS = 1_000;
/**
 * The longest wait until other replicas can read that a set has come into force. The event is already durable, so a longer wait would only
 * risk the admission's deadline.
 */
const SHARE_MS = 1_000;
/** Changes that arrive within this time are looked at together. */
const READ_BACK_PAUSE_MS = 5;
/** How long drift must last. Replicas need this time to learn of each other's admissions, which may explain a change. */
const SETTLE_MS = 3_000;

export function startDeliveryController(options: DeliveryControllerOptions): DeliveryController {
  const { connection, ledger, catalogues, log, now } = options;
  const api = connection?.api;
  // Replicas that share a ledger act at different moments, so that they rarely sign the same thing twice.
  const staggerMs = options.location.url === undefined ? 0 : 1_000 + Math.random() * 2_000;
  const reader = openEventReader(options.location);
  const journal = openTimelineJournal({ reader, record: ledger.record, log, now });
  const derivation = openDerivation({ api, log });
  const watched = api && openDefinitions(api, log, options.onDefinitions);
  let cluster: ClusterIdentity = { trouble: 'it is still asking for the uid of its cluster' };
  // A server without a connection may only be checking sets for pipelines. It reports on a cluster only after its first admission.
  let servesCluster = api !== undefined;
  let byName:
    | { readonly protection: ProtectionSettings; readonly all: ReadonlyMap<string, Environment> }
    | undefined;
  let lastWarning: string | undefined;
  let lastRun: Promise<void> = Promise.resolve();
  const stopping = new AbortController();
  const briefly = (work: Promise<unknown>): Promise<unknown> =>
    waitAtMost(
      work.catch(() => undefined),
      SHARE_MS,
    );
  // Waits until the records can be read in a PostgreSQL ledger (`url`). A ledger in files has no other replicas.
  const share = async (): Promise<void> =>
    void (options.location.url !== undefined && (await briefly(ledger.settle())));
  const timekeeper: Timekeeper = openTimekeeper({
    journal,
    catalogues,
    cluster: () => cluster,
    server: options.server,
    inspect: connection && ((situation) => inspector?.inspectionOf(situation)),
    deferMs: staggerMs && INTERVAL_MS + staggerMs,
    hasSets: options.hasSets,
    record: ledger.record,
    share,
    log,
    now,
  });

  const inspector: Inspector | undefined =
    connection &&
    openInspector({
      ...{ connection, timekeeper, log, now, record: ledger.record, definitions: watched?.definitions },
      ...{ protection: options.protection, isSent: options.isSent, settleMs: SETTLE_MS + staggerMs },
      environmentOf: async (namespace) =>
        environmentOfRequest(namespace, await options.place(namespace), options.protection())?.name,
      onChange: () => void startSoon(),
    });
  const isSentIn = (environment: Environment, protection: ProtectionSettings) => (id: string) =>
    options.isSent(id) && mayBelongTo(id, environment, protection);

  /** Starts a set as soon as its object is read back. Until then, the set that it replaces could still be applied. */
  const startSoon = sharedRuns(async () => {
    await sleep(READ_BACK_PAUSE_MS);
    if (cluster.trouble !== undefined || stopping.signal.aborted) return;
    inspector?.noteArrivals();
    for (const environment of protectedEnvironments(options.protection()))
      await timekeeper.startAnnounced(environment, options.protection()).catch(() => undefined);
  });

  /** One run: identifies the cluster (`trouble` says why that fails), reads the ledger's new events, and advances each timeline. */
  async function reconcile(): Promise<void> {
    if (cluster.trouble !== undefined) cluster = await readClusterIdentity(api);
    if (cluster.trouble !== undefined) return warnOnce(cluster.trouble);
    const protection = options.protection();
    const environments = protectedEnvironments(protection);
    journal.follow(environments.map(timekeeper.timelineIdOf), [ledger.publicKey, ...earlierKeys(protection)]);
    await journal.catchUp();
    const hasSets = options.hasSets?.() ?? true;
    if (!servesCluster || stopping.signal.aborted) return;
    // Without its timeline, every object of an environment would look unapproved.
    const isKnown = (one: Environment): boolean =>
      timekeeper.situationOf(one, protection).outage === undefined;
    await inspector?.follow(environments.filter(isKnown));
    inspector?.noteArrivals();
    for (const environment of environments) {
      await timekeeper.advance(environment, protection, isSentIn(environment, protection));
      if (hasSets && journal.trouble() === undefined) await inspector?.report(environment);
    }
    lastWarning = undefined;
  }

  function knownSituation(name: string): Situation | undefined {
    const protection = options.protection();
    if (byName?.protection !== protection)
      byName = { protection, all: new Map(protectedEnvironments(protection).map((one) => [one.name, one])) };
    const environment = byName.all.get(name);
    const situation = environment && timekeeper.situationOf(environment, protection);
    return situation?.outage === undefined ? situation : undefined;
  }

  function warnOnce(message: string): void {
    if (message !== lastWarning && !stopping.signal.aborted)
      log({ level: 'warn', event: 'delivery', message });
    lastWarning = message;
  }

  function runOnce(): Promise<void> {
    lastRun = lastRun
      .then(reconcile)
      .catch((error: unknown) =>
        warnOnce(`the state of applied sets cannot be recorded: ${failureOf(error).message}`),
      );
    return lastRun;
  }

  void (async () => {
    while (await sleep(INTERVAL_MS, true, { ref: false, signal: stopping.signal }).catch(() => false))
      await runOnce();
  })();

  return {
    partsFor: () => {
      servesCluster = true;
      return {
        ...{ timekeeper, derivation, catchUp: journal.catchUp, definitions: watched?.definitions },
        kindOf: (group, plural) =>
          watched?.all().find((one) => one.group === group && one.plural === plural)?.kind,
      };
    },
    customKinds: () => watched?.all() ?? [],
    heldSets(name) {
      const situation = knownSituation(name);
      return situation && (servesCluster || situation.timeline.started.size > 0)
        ? heldSetsOf(situation)
        : undefined;
    },
    situationOf: knownSituation,
    timelineOf: (name) => knownSituation(name)?.timeline,
    readTimelines: async () => void (await journal.catchUp()),
    runOnce: async () => void (await Promise.all([runOnce(), watched?.ready])),
    incomplete: () =>
      protectedEnvironments(options.protection()).map((environment) => {
        const situation = timekeeper.situationOf(environment, options.protection());
        const isSent = isSentIn(environment, options.protection());
        return [
          environment.name,
          countIncomplete(situation, { isSent, inspection: inspector?.inspectionOf(situation) }),
        ];
      }),
    drift: () =>
      (inspector === undefined ? [] : protectedEnvironments(options.protection())).flatMap((environment) => {
        const { timeline } = timekeeper.situationOf(environment, options.protection());
        const open = openDrift(timeline);
        return (timeline.compared === undefined && open.length === 0 ? [] : DRIFT_KINDS).map(
          (kind) => [environment.name, kind, open.filter((one) => one.kind === kind).length] as const,
        );
      }),
    recordsInForce: () =>
      new Set(
        protectedEnvironments(options.protection()).flatMap((environment) => {
          const { timeline } = timekeeper.situationOf(environment, options.protection());
          return [...timeline.confirmed.values()]
            .filter(({ set }) => isInForce(timeline, set))
            .map(({ record }) => record);
        }),
      ),
    unreadable: () => inspector?.unreadable() ?? [],
    compareAfter: (gap) => inspector?.compareAfter(gap),
    ages: () => [
      ...derivation.ages(),
      ...(watched ? [['customresourcedefinitions', watched.ageMs()] as const] : []),
    ],
    async close() {
      // The last run records the objects that were seen since the previous one.
      timekeeper.handOver(now());
      await briefly(runOnce());
      stopping.abort();
      await Promise.all([reader.close(), derivation.close(), watched?.close(), inspector?.close()]);
    },
  };
}

/** The public keys under `webhookKeys`. Events that the webhook signed with an earlier key must still count. */
function earlierKeys({ found: { project } }: ProtectionSettings): readonly Uint8Array[] {
  const { webhookKeys } = project;
  if (webhookKeys === undefined) return [];
  const named = trustOf(project).keys.filter(({ name }) => webhookKeys.includes(name));
  return named.map(({ key }) => key.export({ format: 'der', type: 'spki' }));
}

/**
 * Whether an object may belong to this environment. True if `--env` (`only`) gives it every request. Also true if namespace labels or a
 * list in the cluster decide (`needsCluster`), because these are not known here.
 */
function mayBelongTo(
  id: string,
  environment: Environment,
  { found: { project }, only, environmentNaming }: ProtectionSettings,
): boolean {
  const naming = environmentNaming?.(id);
  if (naming !== undefined) return naming === environment.name;
  const { group, kind, name, namespace } = splitObjectId(id);
  const where = group === '' && kind === 'Namespace' ? name : namespace || undefined;
  return (
    only !== undefined ||
    needsCluster(project, where) ||
    environmentOfNamespace(project, where)?.name === environment.name
  );
}
