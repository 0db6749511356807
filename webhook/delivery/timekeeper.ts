// SPDX-License-Identifier: Apache-2.0
// Advances the timeline of each protected environment: the history of which approved sets are in force. Events arise when a set "starts"
// (comes into force) because one of its objects is read back, when a revocation or rollback arrives, and as time passes. This file also
// signs reports on how completely each set has been applied. Auditors and waiting pipelines read them.
import { oneAtATime } from '../../base/async.ts';
import type { Environment } from '../../engine/config/project.ts';
import type { Inspection } from '../../engine/delivery/drift/index.ts';
import { enrolmentFault } from '../../engine/delivery/enrolment.ts';
import type { Situation } from '../../engine/delivery/situation.ts';
import { dueEvents } from '../../engine/delivery/timeline/effects.ts';
import type { DeliveryEvent } from '../../engine/delivery/timeline/events.ts';
import { type DueReport, dueReports, type Evidence } from '../../engine/delivery/timeline/progress.ts';
import {
  announcedStarts,
  type DueStart,
  readBackEvents,
  storedStarts,
} from '../../engine/delivery/timeline/starts.ts';
import {
  appliedStatement,
  reportEvents,
  type TimelineScope,
} from '../../engine/delivery/timeline/statements.ts';
import { applyEvent, emptyTimeline } from '../../engine/delivery/timeline/timeline.ts';
import { rollbackMs } from '../../engine/delivery/timeline/validity.ts';
import { takesPart, wantedSoaksMs } from '../../engine/process/stages.ts';
import type { Log } from '../observability/log.ts';
import type { Catalogues } from './catalogues.ts';
import type { ClusterIdentity } from './identity.ts';
import type { TimelineJournal } from './journal.ts';
import type { ProtectionSettings } from './protection.ts';
import { openRunWatcher, type RunWatcher } from './runs.ts';

/** `journal` stores the timelines, `catalogues` has the approved sets, and `record` signs a statement into the ledger. */
export interface TimekeeperOptions {
  readonly journal: TimelineJournal;
  readonly catalogues: Pick<Catalogues, 'of'>;
  readonly cluster: () => ClusterIdentity;
  /** The facts about the server itself that every environment shares. */
  readonly server?: (() => Pick<Situation, 'staleSource' | 'account' | 'earlier'>) | undefined;
  /** Adds the cluster's objects to a situation. Absent on a server without a connection, whose sets start with their first admission. */
  readonly inspect?: ((situation: Situation) => Inspection | undefined) | undefined;
  /** How long this replica leaves a start to the replica that has admitted the object, or to a quicker one. Default: 0. */
  readonly deferMs?: number;
  /** False while the approved sets are being loaded. The runs of their images would look ended. Default: always true. */
  readonly hasSets?: (() => boolean) | undefined;
  /** A clock that never jumps, in milliseconds. Default: the monotonic clock of the process. */
  readonly steadyMs?: () => number;
  readonly record: (statement: string) => Promise<unknown>;
  /** Resolves when other replicas can read all records so far, or when that takes too long. */
  readonly share: () => Promise<void>;
  readonly log: Log;
  readonly now: () => Date;
}

export interface Timekeeper {
  /** The environment and the cluster that identify a timeline. */
  timelineIdOf(environment: Environment): TimelineScope;
  /**
   * The current approved sets and timeline of an environment. `outage` is set if the timeline is unknown, or if the Project's `clusters`
   * lack this cluster (`enrolmentFault`). While it is set, no approved set can allow a write.
   */
  situationOf(environment: Environment, protection: ProtectionSettings): Situation;
  /** Records the events that `make` returns. Calls run in turn, so each `make` sees the events of those before it. */
  commit(environment: Environment, make: () => readonly DeliveryEvent[]): Promise<void>;
  /** Adds an event to the timeline in memory at once. The next `advance` writes it to the ledger. */
  note(environment: Environment, event: DeliveryEvent): void;
  readonly handOver: RunWatcher['handOver'];
  /** Whether the server reads objects back. */
  readonly readsCluster: boolean;
  /** Starts the recently announced sets whose objects have been read back. Rejects as `record` does */
  startAnnounced(environment: Environment, protection: ProtectionSettings): Promise<void>;
  /** Records the events that are due without a request, and the progress of the sets. Rejects as `record` does */
  advance(
    environment: Environment,
    protection: ProtectionSettings,
    isSent: Evidence['isSent'],
  ): Promise<void>;
}

/** An announcement that is older waits for the next `advance`, because its write has probably been refused. */
const RECENT_MS = 5_000;
/** A record can start its set for seven days. A timeline remembers a replaced set for longer, so that the set cannot start again. */
const LEAST_MEMORY_MS = 8 * 86_400_000;

export function openTimekeeper({
  journal,
  catalogues,
  cluster,
  server,
  inspect,
  deferMs = 0,
  hasSets,
  steadyMs = () => performance.now(),
  record,
  share,
  log,
  now,
}: TimekeeperOptions): Timekeeper {
  const inTurn = oneAtATime();
  const runs = openRunWatcher({ isShared: deferMs > 0, steadyMs });
  /** The sets that this replica has announced, and since when each other start has been due, both by environment and set. */
  const announced = new Set<string>();
  const dueSinceMs = new Map<string, number>();

  function timelineIdOf({ name, cluster: clusterName }: Environment): TimelineScope {
    const { uid } = cluster();
    return { environment: name, cluster: { ...(clusterName && { name: clusterName }), ...(uid && { uid }) } };
  }

  function situationOf(environment: Environment, { found }: ProtectionSettings): Situation {
    const { uid, trouble } = cluster();
    const timeline = trouble === undefined ? journal.timelineOf(timelineIdOf(environment)) : undefined;
    const unknown = {
      message: `the webhook does not know which sets are in force: ${trouble ?? journal.trouble() ?? 'it is still reading its ledger'}`,
      remedy: 'try again, or break the glass in an emergency',
    };
    return {
      environment,
      catalogue: catalogues.of(environment.name),
      timeline: timeline ?? emptyTimeline(),
      now: now(),
      ...server?.(),
      outage:
        timeline === undefined
          ? unknown
          : enrolmentFault(environment, { project: found.project, uid, timeline }),
    };
  }

  function commit(environment: Environment, make: () => readonly DeliveryEvent[]): Promise<void> {
    return inTurn(async () => {
      const events = make();
      if (events.length === 0) return;
      await journal.commit(timelineIdOf(environment), events);
      for (const event of events) {
        if (event.kind === 'admitted') announced.add(`${environment.name} ${event.set}`);
        if (event.kind === 'started') announced.delete(`${environment.name} ${event.set}`);
        logEvent(event, environment.name, log);
      }
      await share();
    });
  }

  /**
   * Starts the sets that `find` returns, one at a time, because each start can supersede the next. All replicas read the same objects
   * back. A late second start of a set could undo a newer one, so a replica first gives the others time to record theirs.
   */
  async function start(
    environment: Environment,
    protection: ProtectionSettings,
    find: (inspection: Inspection) => readonly DueStart[],
  ): Promise<void> {
    const isMine = ({ set }: DueStart, { timeline }: Situation): boolean => {
      const key = `${environment.name} ${set.digest}`;
      const attempt = `${key} ${timeline.started.get(set.digest)?.time}`;
      if (announced.has(key) || deferMs === 0) return true;
      if (!dueSinceMs.has(attempt)) dueSinceMs.set(attempt, now().getTime());
      return now().getTime() - (dueSinceMs.get(attempt) ?? 0) >= deferMs;
    };
    const due = (): readonly DeliveryEvent[] => {
      const inspection = inspect?.(situationOf(environment, protection));
      const next = inspection && find(inspection).find((one) => isMine(one, inspection.situation));
      return inspection === undefined || next === undefined ? [] : readBackEvents(next, inspection);
    };
    while (due().length > 0) await commit(environment, due);
    for (const [attempt, ms] of dueSinceMs)
      if (now().getTime() - ms > 10 * deferMs) dueSinceMs.delete(attempt);
  }

  /**
   * Signs and logs a report for each set in force whose progress has changed: complete, or with missing objects, or with `extra` ones that
   * should have been deleted. The `reported` event keeps the same report from being made twice.
   */
  async function report(
    environment: Environment,
    protection: ProtectionSettings,
    isSent: Evidence['isSent'],
  ): Promise<void> {
    const { project } = protection.found;
    const listsImages = takesPart(project, environment);
    const look = (): readonly [Situation, Evidence] => {
      const situation = situationOf(environment, protection);
      return [situation, { isSent, inspection: inspect?.(situation), listsImages }];
    };
    const [situation, evidence] = look();
    await sign(dueReports(situation, evidence), situation);
    if (!listsImages || hasSets?.() === false || situation.outage !== undefined) return;
    const { reports, asksOthers } = runs.look(...look(), wantedSoaksMs(project, environment.name));
    await sign(reports, situation);
    if (asksOthers) await commit(environment, () => [{ kind: 'watching', time: now().toISOString() }]);
  }

  async function sign(reports: readonly DueReport[], situation: Situation): Promise<void> {
    const { cluster: where } = timelineIdOf(situation.environment);
    for (const { set, applied } of reports) {
      await record(appliedStatement(set.digest, { ...applied, cluster: where }));
      for (const event of reportEvents(set.digest, applied)) applyEvent(situation.timeline, event);
      const { status, environment, counts, readyAt, repeats, runs: signed = [] } = applied;
      for (const { image, from, until, ended = 'running' } of signed)
        log({ level: 'info', event: 'delivery', environment, image, from, until, run: ended });
      if (repeats !== undefined) continue;
      const level = status === 'complete' || status === 'admitted' ? 'info' : 'warn';
      log({
        level,
        event: 'delivery',
        environment,
        set: set.digest,
        status,
        missing: counts.missing,
        extra: counts.extra,
        ready: readyAt !== undefined,
      });
    }
  }

  return {
    timelineIdOf,
    situationOf,
    commit,
    note: (environment, event) => journal.note(timelineIdOf(environment), event),
    handOver: runs.handOver,
    readsCluster: inspect !== undefined,
    startAnnounced: (environment, protection) =>
      start(environment, protection, (inspection) => announcedStarts(inspection, RECENT_MS)),
    async advance(environment, protection, isSent) {
      const timelineId = timelineIdOf(environment);
      if (cluster().trouble !== undefined || journal.timelineOf(timelineId) === undefined) return;
      const due = (): readonly DeliveryEvent[] =>
        dueEvents(situationOf(environment, protection), cluster().uid, inspect !== undefined);
      // `dueEvents` returns one step at a time, such as a revocation, and each step can make another one due.
      while (due().length > 0) await commit(environment, due);
      await start(environment, protection, (inspection) => [
        ...announcedStarts(inspection),
        ...storedStarts(inspection),
      ]);
      // `flush` writes the noted events, and at times a snapshot of the timeline. The snapshot forgets sets that ended before `sinceMs`:
      // they are too old for a rollback (`rollbackMs`), and too old to start again.
      const sinceMs = now().getTime() - Math.max(rollbackMs(environment), LEAST_MEMORY_MS);
      await journal.flush(timelineId, new Date(sinceMs).toISOString());
      await report(environment, protection, isSent);
    },
  };
}

function logEvent(event: DeliveryEvent, environment: string, log: Log): void {
  const about = { event: 'delivery', environment } as const;
  if (event.kind === 'started')
    log({
      level: event.how === 'rolled-back' ? 'warn' : 'info',
      ...about,
      set: event.set,
      status: 'started',
      how: event.how,
    });
  if (event.kind === 'revoked') log({ level: 'warn', ...about, record: event.record, status: 'revoked' });
}
