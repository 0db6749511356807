// SPDX-License-Identifier: Apache-2.0
// With `POST /v1/check`, a CI job has the server evaluate a set of manifests. This file is the queue in front of the worker thread that
// does so. It passes on one set at a time, and enforces each deadline.
import { openThread, type Thread } from '../../../base/threads/thread.ts';
import { workerFile } from '../../../base/threads/worker.ts';
import { ALL_ERRORS } from '../../admission/packed_error.ts';
import { WebhookError } from '../../error.ts';
import type { CheckFacts, CheckPolicies, CheckResult, PromotionQuestion } from './checking.ts';
import type { CheckThreadData, SetToCheck } from './checking_worker.ts';

type Answer = CheckResult | PromotionQuestion;

/** Checks one set at a time in a separate thread, so that admissions never wait for a set. */
export interface CheckThread {
  /** Replaces the policies for later checks. */
  use(policies: CheckPolicies): void;
  /**
   * Checks a set when the thread is free.
   * Rejects with the errors of `checkSet`, and with {WebhookError} NOT_READY | DEADLINE | INTERNAL (the thread ended)
   */
  readonly check: (body: Uint8Array, facts: CheckFacts, leftMs: number) => Promise<Answer>;
  /** Ends the thread. Waiting and later sets are rejected. */
  close(): Promise<void>;
}

/** The JavaScript heap in MiB. A body of 32 MiB is in memory as text, as bytes and as objects. */
const HEAP_MIB = 2048;
/** The thread is replaced after a larger body, because WebAssembly never releases memory. A new thread starts within a second. */
const LARGE_BYTES = 4 * 1024 * 1024;

interface QueuedCheck {
  readonly body: Uint8Array<ArrayBuffer>;
  readonly facts: CheckFacts;
  readonly resolve: (evaluated: Answer) => void;
  readonly reject: (error: unknown) => void;
  readonly timer: NodeJS.Timeout;
}

/** Opens the queue for sets. Its thread starts with the first set. */
export function openCheckThread(data: CheckThreadData): CheckThread {
  return new CheckQueue(data);
}

class CheckQueue implements CheckThread {
  readonly #thread: Thread<SetToCheck, Answer>;
  readonly #waiting: QueuedCheck[] = [];
  #running: QueuedCheck | undefined;
  #policies: CheckPolicies | undefined;
  /** The policies that the thread has received. They are sent again only if they have changed, or if the thread has ended. */
  #sent: CheckPolicies | undefined;
  #isClosed = false;

  constructor(data: CheckThreadData) {
    this.#thread = openThread<SetToCheck, Answer>({
      file: workerFile('checking_worker.ts', import.meta.url),
      data,
      heapMib: HEAP_MIB,
      errors: ALL_ERRORS,
      ended: (cause) => {
        this.#sent = undefined;
        return threadEnded(cause);
      },
    });
  }

  use(policies: CheckPolicies): void {
    this.#policies = policies;
  }

  readonly check: CheckThread['check'] = (body, facts, leftMs) =>
    new Promise((resolve, reject) => {
      if (this.#isClosed || this.#policies === undefined) {
        reject(new WebhookError('NOT_READY', 'not ready: no policies'));
        return;
      }
      const timer = setTimeout(() => this.#expire(waiting), Math.max(leftMs, 0)).unref();
      const waiting: QueuedCheck = { body: Uint8Array.from(body), facts, resolve, reject, timer };
      this.#waiting.push(waiting);
      void this.#next();
    });

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const waiting of this.#waiting.splice(0)) refuse(waiting, threadEnded());
    await this.#thread.end();
  }

  /** If the thread is free, sends it the oldest waiting set and settles that set's promise. Then goes on with the next one. */
  async #next(): Promise<void> {
    const policies = this.#policies;
    if (this.#running !== undefined || policies === undefined) return;
    const waiting = this.#waiting.shift();
    if (waiting === undefined) return;
    this.#running = waiting;
    const { body, facts } = waiting;
    const isLarge = body.length > LARGE_BYTES;
    const message: SetToCheck = { body, facts, ...(this.#sent === policies ? {} : { policies }) };
    this.#sent = policies;
    try {
      const evaluated = await this.#thread.call(message, [body.buffer]);
      clearTimeout(waiting.timer);
      waiting.resolve(evaluated);
    } catch (error) {
      refuse(waiting, error);
    }
    if (isLarge) void this.#thread.end();
    this.#running = undefined;
    void this.#next();
  }

  /** Rejects a set whose time is up. If it is being checked, its thread ends too, because an evaluation cannot be stopped otherwise. */
  #expire(waiting: QueuedCheck): void {
    const at = this.#waiting.indexOf(waiting);
    if (at >= 0) this.#waiting.splice(at, 1);
    refuse(
      waiting,
      new WebhookError('DEADLINE', 'the check reached its time limit without a decision', {
        hint: 'check a smaller set, or try again when the server is less busy',
      }),
    );
    if (this.#running === waiting) void this.#thread.end();
  }
}

function refuse({ timer, reject }: QueuedCheck, error: unknown): void {
  clearTimeout(timer);
  reject(error);
}

function threadEnded(cause?: unknown): WebhookError {
  return new WebhookError('INTERNAL', 'the checking thread ended unexpectedly', {
    hint: 'try again; if this continues, look for a policy that uses a lot of memory',
    cause,
  });
}
