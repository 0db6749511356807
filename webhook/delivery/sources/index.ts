// SPDX-License-Identifier: Apache-2.0
// Polls the record sources: the registries, folders and ledgers in which pipelines publish approved change bundles and signed statements. A
// worker thread downloads and verifies them, so that no admission waits for a source. This file schedules that work from the main thread.
// - config.ts and messages.ts define the values that cross to the thread. status.ts reports each source, and approvals.ts merges the
//   verified sets.
// - collector.ts runs in the thread (sources_worker.ts). It lists each source (polling.ts), and verifies statements (statements.ts) and
//   change bundles (sets.ts).
// - project_folder.ts adds the statements in the Project's folder, and cache.ts stores the content in the state folder.

import { setTimeout as wait } from 'node:timers/promises';
import { oneAtATime, waitAtMost } from '../../../base/async.ts';
import { openThread } from '../../../base/threads/thread.ts';
import { workerFile } from '../../../base/threads/worker.ts';
import type { StatementFile } from '../../../engine/approvals/index.ts';
import type { ChangeFiles } from '../../../engine/delivery/bundle/index.ts';
import type { Approvals, ApprovedSet, Refusal } from '../../../engine/delivery/bundle/set.ts';
import { itemName } from '../../../project/changes/items.ts';
import { unpackChange } from '../../../project/changes/read.ts';
import { ALL_ERRORS } from '../../admission/packed_error.ts';
import type { Gauges } from '../../observability/gauges.ts';
import { failureEvent, type Log } from '../../observability/log.ts';
import { openApprovalsMerger } from './approvals.ts';
import { openSourceCache } from './cache.ts';
import { buildWorkerConfig, EVERY_MS, type SourcesEnvironment, verificationKey } from './config.ts';
import type {
  ChangeVerificationSettings,
  PolledSource,
  SourcesRequest,
  SourcesResponse,
  SourcesWorkerConfig,
} from './messages.ts';
import { openSourcesStatus, type SourceAge } from './status.ts';

export type { SourceAge };

export interface RecordSourcesOptions extends SourcesEnvironment {
  readonly log: Log;
  readonly gauges: Gauges;
  readonly now: () => Date;
  /** Receives all verified sets and signed rollbacks after each change, one call at a time. A call that rejects is repeated. */
  readonly onChange: (approvals: Approvals) => Promise<void>;
  /** Called when `statements` has changed, before the approvals that depend on them. */
  readonly onStatements?: () => void;
  /** The records whose sets are in force. They need not be verified again each minute. */
  readonly inForce?: () => ReadonlySet<string> | undefined;
}

export interface RecordSources {
  /** Starts polling the sources of a changed Project. Resolves when each was read or has failed, or after a minute. */
  use(use: ChangeVerificationSettings): Promise<void>;
  /** The published statements. They count like those in the Project's folder. */
  statements(): readonly StatementFile[];
  ages(): readonly SourceAge[];
  /** Why no new set may start: a source has failed for too long. Undefined if all are current. */
  stale(): Refusal | undefined;
  /** False until each source was read once or has failed, and for at most ten minutes. Approved sets may be lacking until then. */
  hasLoaded(): boolean;
  /** The files of a verified change bundle, from the cache in the state folder. */
  filesOf(set: ApprovedSet): ChangeFiles | undefined;
  /** Reads each source now, or the one at an address, without waiting for its next poll. Rejects if the thread fails. */
  catchUp(at?: string): Promise<void>;
  close(): Promise<void>;
}

const FIRST_MS = 60_000;
/** A source that never runs out of new entries must not keep drift from being reported. */
const LOADING_MS = 600_000;

/** Opens the sources. The thread starts with the first Project that has sources or protected environments. */
export function openRecordSources(options: RecordSourcesOptions): RecordSources {
  const { log, now } = options;
  const status = openSourcesStatus(options);
  const merge = openApprovalsMerger();
  let config: SourcesWorkerConfig | undefined;
  /** Resolves when the running thread has received its configuration. Undefined if that must be sent again. */
  let configured: Promise<void> | undefined;
  /** Ends the polling loops of the current Project. */
  let following = new AbortController();
  let statements: readonly StatementFile[] = [];
  /** Approvals that `onChange` has not accepted yet. */
  let pendingApprovals: Approvals | undefined;
  /** The digest of the change bundle of each record. */
  const bundles = new Map<string, string>();
  const inTurn = oneAtATime();
  let isClosed = false;
  /** When the first load of the sources has ended, or counts as ended. */
  let loadedMs = Infinity;

  const thread = openThread<SourcesRequest, SourcesResponse>({
    file: workerFile('sources_worker.ts', import.meta.url),
    data: options.state,
    // Verifying leaves much garbage, for which V8 would keep about 50 MiB.
    youngHeapMib: 4,
    // The driver of PostgreSQL reads PGPASSWORD and its other settings from the environment.
    env: 'shared',
    errors: ALL_ERRORS,
    ended: (cause) => {
      configured = undefined;
      return cause;
    },
  });

  async function sendConfig(use: SourcesWorkerConfig): Promise<void> {
    try {
      const { restored } = await thread.call({ use });
      for (const { at, name } of use.sources) status.restore(name, restored?.get(at));
    } catch (error) {
      configured = undefined;
      throw error;
    }
  }

  async function callWorker(request: SourcesRequest): Promise<SourcesResponse> {
    if (config === undefined || isClosed) return {};
    configured ??= sendConfig(config);
    await configured;
    return isClosed ? {} : thread.call(request);
  }

  /** Fetches the worker's changed results (a review) and puts them into use. Returns whether change bundles still wait to be verified. */
  async function reviewOnce(): Promise<boolean> {
    const { update } = await callWorker({ review: now(), inForce: options.inForce?.() });
    if (update === undefined) return false;
    for (const message of update.warnings) log({ level: 'warn', event: 'sources', message });
    for (const [digest, set] of update.sets)
      if (set !== undefined && set.refusal === undefined) bundles.set(set.record, digest);
    pendingApprovals = merge(update) ?? pendingApprovals;
    if (update.statements !== undefined) {
      statements = update.statements;
      options.onStatements?.();
    }
    if (pendingApprovals !== undefined) await options.onChange(pendingApprovals);
    pendingApprovals = undefined;
    return update.hasMore;
  }

  const review = (): Promise<boolean> => inTurn(reviewOnce);

  /** Has the worker read one source (`at` is its address), and then fetches the results. Returns whether entries are still unread. */
  async function poll({ at, name }: PolledSource, signal: AbortSignal): Promise<boolean> {
    const { polled } = await callWorker({ poll: at, now: now() }).catch((error: unknown) => {
      if (!signal.aborted) status.fail(name, 'the thread that reads it has failed');
      throw error;
    });
    if (polled === undefined || signal.aborted) return false;
    await review();
    status.report(name, polled);
    return polled.hasMore;
  }

  /** Repeats a step until the signal ends it, with a pause whenever nothing is left to do. Resolves at the first pause. */
  const repeat = (step: () => Promise<boolean>, pauseMs: number, signal: AbortSignal): Promise<void> =>
    new Promise((resolve) => {
      const failed = (error: unknown): false => {
        if (!signal.aborted) log(failureEvent(error, { about: 'sources' }));
        return false;
      };
      void (async () => {
        while (!signal.aborted) {
          if (await step().catch(failed)) continue;
          resolve();
          await wait(pauseMs, undefined, { signal, ref: false }).catch(() => undefined);
        }
        resolve();
      })();
    });

  return {
    ages: status.ages,
    stale: status.stale,
    hasLoaded: () => performance.now() >= loadedMs,
    statements: () => statements,
    filesOf: ({ record }) => {
      const digest = bundles.get(record);
      const item =
        digest === undefined
          ? undefined
          : openSourceCache(options.state, () => undefined).get({ kind: 'change', digest });
      return item && unpackChange(item.bytes, itemName(item));
    },
    catchUp: async (at) => {
      for (const source of config?.sources ?? [])
        while ((at ?? source.at) === source.at && (await poll(source, following.signal)));
      // Older change bundles may take long to be verified again. The polls above have brought what is new.
      while (at === undefined && (await review()));
    },
    use: async (use) => {
      const isIdle = use.environments.length === 0 && (use.found.project.recordSources ?? []).length === 0;
      if (config === undefined ? isIdle : verificationKey(config) === verificationKey(use)) return;
      [config, configured] = [buildWorkerConfig(use, options), undefined];
      status.list(config.sources);
      following.abort();
      following = new AbortController();
      const { signal } = following;
      loadedMs = Math.min(loadedMs, performance.now() + LOADING_MS);
      const firsts = [
        repeat(review, EVERY_MS, signal),
        ...config.sources.map((source) => repeat(() => poll(source, signal), source.everyMs, signal)),
      ];
      // A revocation from one source may affect the change bundles of another, so the results are fetched again after all first polls.
      const settled = Promise.all(firsts).then(async () => {
        while (!signal.aborted && (await review().catch(() => false)));
        if (!signal.aborted) loadedMs = 0;
      });
      await waitAtMost(settled, FIRST_MS);
    },
    close: async () => {
      isClosed = true;
      following.abort();
      await thread.end();
    },
  };
}
