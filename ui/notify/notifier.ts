// SPDX-License-Identifier: Apache-2.0
// Runs the notifications of a server. It claims receivers, follows the ledger for those that it holds, and lets each send on its own.
import { repeat, sharedRuns, waitAtMost } from '../../base/async.ts';
import { failureEvent } from '../../webhook/observability/log.ts';
import type { ReceiverStatus } from '../../webhook/observability/receivers.ts';
import { openPauses } from '../changes/pause.ts';
import type { Site } from '../site/index.ts';
import { type Follow, openFollowers } from './follow/follow.ts';
import { beginLease, type Lease } from './lease.ts';
import { openOutbox } from './outbox.ts';
import { readProgress } from './progress.ts';
import { type Receiver, receiversOf } from './receivers.ts';
import { senderOf } from './send/address.ts';
import { openQueue } from './send/queue.ts';
import { statusOf } from './status.ts';

const CLAIM_MS = 3_000;
const FOLLOW_MS = 1_000;
/** After a long pass, the pause is this many times as long, so that many receivers leave the processor to others. */
const PAUSE_FACTOR = 4;
/** On a busy machine a pass is long without being costly, and messages must still come soon. */
const MOST_PAUSE_MS = 5_000;
/** The time that a message on its way gets when the server stops. */
const CLOSE_MS = 1_000;

export interface NotifierSettings {
  /** The origin of the web UI, if the server has one. */
  readonly origin: string | undefined;
  /** From when a new receiver gets messages. */
  readonly sinceMs: number;
  readonly report: (statuses: readonly ReceiverStatus[]) => void;
}

export interface Notifier {
  /** Does all that is due now, and resolves when it is sent or has failed. Timers do the same. */
  runOnce(): Promise<void>;
  close(): Promise<void>;
}

interface Worker {
  readonly lease: Lease;
  readonly follow: Follow;
  readonly send: () => Promise<void>;
}

/** Without receivers in the Project, nothing is opened or stored. No method rejects: failures are logged and reported. */
export function openNotifier(site: Site, { origin, sinceMs, report }: NotifierSettings): Notifier {
  const { host, log } = site;
  const [outbox, followers] = [openOutbox(site.place, host.now), openFollowers(site)];
  const workers = new Map<string, Worker>();
  /** The steps that fail at present, by step and receiver. Each is logged once. */
  const faults = new Set<string>();
  let receivers: readonly Receiver[] = [];
  let addedMs = new Map<string, number>();
  let others: ReadonlyMap<string, string> = new Map();
  let isClosed = false;

  function readProject(nowMs: number): void {
    receivers = receiversOf(site.found()?.project, site.clusterName);
    for (const receiver of receivers) {
      const message = addedMs.has(receiver.key) ? undefined : senderOf(receiver, host.env);
      if (typeof message === 'string')
        log({ level: 'warn', event: 'notify', receiver: receiver.url, message });
    }
    addedMs = new Map(receivers.map(({ key }) => [key, addedMs.get(key) ?? nowMs]));
  }

  const guarded = (step: string, work: () => Promise<unknown>, lease?: Lease): Promise<void> =>
    work().then(
      () => void faults.delete(step),
      (error: unknown) => {
        if (isClosed || lease?.signal.aborted || faults.has(step)) return;
        faults.add(step);
        log(failureEvent(error, { about: 'notify' }));
      },
    );

  function startWorker(receiver: Receiver, lease: Lease): Worker {
    const { key, url: name } = receiver;
    const send = senderOf(receiver, host.env);
    const due = openQueue({ held: lease, name, send, origin, now: host.now, log, signal: lease.signal });
    return {
      lease,
      follow: followers.of(lease, addedMs.get(key) ?? sinceMs),
      send: sharedRuns(() => guarded(`send ${key}`, due, lease)),
    };
  }

  async function renewLeases(): Promise<void> {
    const [wanted, claimedMs] = [receivers, performance.now()];
    const held = new Set(wanted.length === 0 ? [] : await outbox.claim(wanted.map(({ key }) => key)));
    for (const [key, { lease }] of workers) {
      if (held.has(key)) lease.renew(claimedMs);
      else lease.end();
      if (!lease.isHeld()) workers.delete(key);
    }
    const rest = wanted.filter(({ key }) => !workers.has(key));
    others = rest.length === 0 ? new Map() : await outbox.read(rest.map(({ key }) => key));
    for (const one of rest.filter(({ key }) => held.has(key)))
      workers.set(
        one.key,
        startWorker(one, beginLease(outbox, one.key, readProgress(others.get(one.key)), claimedMs)),
      );
  }

  function statusFor(receiver: Receiver): ReceiverStatus {
    const { key } = receiver;
    const send = senderOf(receiver, host.env);
    const isStuck = ['claim', `follow ${key}`, `send ${key}`].some((step) => faults.has(step));
    const fault = typeof send === 'string' ? send : isStuck ? STUCK : undefined;
    return statusOf(receiver, workers.get(key)?.lease.current() ?? readProgress(others.get(key)), fault);
  }

  const claim = sharedRuns(async () => {
    if (isClosed) return;
    await guarded('claim', renewLeases);
    await guarded('report', async () => report(receivers.map(statusFor)));
  });
  let hasMore = false;
  // Pages and the renewal of leases get their turn during a pass over many receivers.
  const pause = openPauses();
  const follow = sharedRuns(async () => {
    hasMore = false;
    for (const receiver of receivers) {
      await pause();
      const worker = workers.get(receiver.key);
      if (isClosed || worker === undefined || !worker.lease.isHeld()) continue;
      const pass = async (): Promise<void> => {
        if (await worker.follow(receiver)) hasMore = true;
      };
      await guarded(`follow ${receiver.key}`, pass, worker.lease);
      // Nobody waits for this, so a dead receiver delays only itself.
      void worker.send();
    }
  });
  const sendAll = () => Promise.all([...workers.values()].map(({ send }) => send()));

  readProject(sinceMs);
  const stops = [
    followers.close,
    site.updates.listen((subject) => subject === 'project' && readProject(host.now().getTime())),
    repeat(0, () => claim().then(() => CLAIM_MS)),
    repeat(FOLLOW_MS / 4, async () => {
      const beganMs = performance.now();
      await follow();
      const pauseMs = Math.min(MOST_PAUSE_MS, PAUSE_FACTOR * (performance.now() - beganMs));
      return Math.max(hasMore ? 0 : FOLLOW_MS, pauseMs);
    }),
  ];
  return {
    async runOnce() {
      await site.records.catchUp();
      await claim();
      do await follow();
      while (hasMore);
      await sendAll();
      await claim();
    },
    async close() {
      isClosed = true;
      for (const stop of stops) stop();
      await waitAtMost(Promise.all([claim(), follow()]).then(sendAll), CLOSE_MS);
      for (const { lease } of workers.values()) lease.end();
      await guarded('close', outbox.close);
    },
  };
}

const STUCK = 'the server cannot read the ledger or store its position';
