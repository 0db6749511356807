// SPDX-License-Identifier: Apache-2.0
// Records coverage gaps: periods in which changes could reach a protected environment unchecked or unrecorded. Auditors need them, because
// an empty stretch of the ledger proves nothing otherwise. A gap arises when somebody removes or alters the webhook configuration, or when
// records that waited in memory are lost.
// - watching.ts detects gaps in the configuration. seal.ts distinguishes the servers' own writes from those of others.
// - reporter.ts writes each gap to the log, the metrics and the ledger.
// - state.ts stores the facts that must survive a restart.
import { waitAtMost } from '../../../base/async.ts';
import { isProtected } from '../../../engine/config/delivery.ts';
import type { Gauges } from '../../observability/gauges.ts';
import { publishLags } from '../../observability/lags.ts';
import {
  type DeferredRecorder,
  type DeferredRecorderOptions,
  openDeferredRecorder,
} from '../../recording/deferred.ts';
import type { PolicyScope } from '../configuration/scope.ts';
import { type GapReporterOptions, openGapReporter } from './reporter.ts';
import type { SealSigner } from './seal.ts';
import { openCoverageStore } from './state.ts';
import { type ConfigurationWatch, watchConfiguration } from './watching.ts';

export type { ConfigurationWatch } from './watching.ts';

export interface CoverageOptions
  extends Omit<DeferredRecorderOptions, 'onLoss'>,
    Pick<GapReporterOptions, 'onEnded'> {
  /** The state folder. */
  readonly state: string;
  /** The requests that the policies need, with the protected environments; undefined until policies are loaded. */
  readonly scope: () => PolicyScope | undefined;
  readonly gauges: Gauges;
}

export interface Coverage extends Pick<DeferredRecorder, 'recordLater'> {
  /** Starts to watch the webhook configuration with this name. `signer` signs the servers' own writes, to tell them from edits. */
  watch(configuration: string, signer: SealSigner): ConfigurationWatch;
  /** Call this after the last response, and before the recording closes. */
  close(): Promise<void>;
}

const TICK_MS = 2_000;

/**
 * Starts to track gaps. It also owns the queue of records that are stored after their response (`recordLater`), because losing them is a
 * gap.
 */
export function openCoverage(options: CoverageOptions): Coverage {
  const { gauges, log, now, recording, onEnded } = options;
  const store = openCoverageStore(options.state, log);
  const environments = () => options.scope()?.protection?.environments.filter(isProtected) ?? [];
  const isActive = (): boolean => environments().length > 0;
  const reporter = openGapReporter({ store, recording, environments, onEnded, gauges, log, now });
  const later = openDeferredRecorder({
    ...options,
    onLoss: ({ from, to, records }) =>
      reporter.report({ cause: 'records-lost', from: from.toISOString(), to: to.toISOString(), records }),
  });
  // Metrics for the number and age of the records that wait in memory.
  publishLags(gauges, () => (isActive() ? { memory: later.lag() } : {}));
  // `waitingSince` is saved while records exist only in memory. If it is set at the start, the last run ended and lost them.
  const { waitingSince } = store.read();
  if (waitingSince !== undefined)
    reporter.report({ cause: 'records-lost', from: waitingSince, to: now().toISOString() });
  const noteWaiting = (): void => store.write({ waitingSince: later.since()?.toISOString() });
  const tick = (): Promise<void> => {
    noteWaiting();
    return reporter.flush();
  };
  const timer = setInterval(tick, TICK_MS).unref();
  void tick();
  return {
    recordLater(statement, storedInput) {
      const queued = later.recordLater(statement, storedInput);
      if (store.read().waitingSince === undefined) noteWaiting();
      return queued;
    },
    watch: (configuration, signer) =>
      watchConfiguration({ configuration, signer, store, reporter, isActive, gauges, now }),
    async close() {
      clearInterval(timer);
      await later.close();
      // Gaps that the ledger does not store in time wait in the state folder for the next start.
      await waitAtMost(tick(), TICK_MS);
      await store.saved();
    },
  };
}
