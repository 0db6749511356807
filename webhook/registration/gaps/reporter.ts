// SPDX-License-Identifier: Apache-2.0
// Reports coverage gaps: periods in which changes could reach a protected environment unchecked or unrecorded.
// A gap goes to the log and the metrics at once. It is also queued in the state folder until the ledger has stored it, because the ledger
// may be down during the gap.
import type { Environment } from '../../../engine/config/project.ts';
import { type Gap, type GapCause, gapStatement, gapText } from '../../../engine/record/gap.ts';
import type { Gauges } from '../../observability/gauges.ts';
import type { Log } from '../../observability/log.ts';
import type { ServerRecorder } from '../../recording/recording.ts';
import type { CoverageStore } from './state.ts';

/** A gap without the fields that `describe` adds. */
type DetectedGap = Omit<Gap, 'time' | 'environments' | 'cluster'>;

export interface GapReporter {
  /** Completes a gap with the time, the environments and the cluster. */
  describe(detected: DetectedGap): Gap;
  /** Logs a gap, updates the gauge, and queues the gap for the ledger. */
  report(detected: DetectedGap): void;
  /** Tries to append the queued gaps to the ledger. Never rejects: the recording reports its own failures. */
  flush(): Promise<void>;
}

export interface GapReporterOptions {
  readonly store: CoverageStore;
  readonly recording: Pick<ServerRecorder, 'record'>;
  /** The protected environments. */
  readonly environments: () => readonly Pick<Environment, 'name' | 'cluster'>[];
  /** Called for each gap that has ended. */
  readonly onEnded?: ((gap: Required<Pick<Gap, 'from' | 'to'>>) => void) | undefined;
  readonly gauges: Gauges;
  readonly log: Log;
  readonly now: () => Date;
}

/** Beyond this number of queued gaps, `withGap` merges a new gap with the last one of the same cause, and adds up their lost `records`. */
const MOST_WAITING = 256;

export function openGapReporter({
  store,
  recording,
  environments,
  onEnded,
  gauges,
  log,
  now,
}: GapReporterOptions): GapReporter {
  const reported = new Map<GapCause, number>();
  gauges.publish('coverage_gap_timestamp_seconds', () => [...reported]);
  let flushing: Promise<void> | undefined;

  function describe(detected: DetectedGap): Gap {
    const cluster = environments().find((one) => one.cluster !== undefined)?.cluster;
    const names = environments().map(({ name }) => name);
    return { ...detected, time: now().toISOString(), environments: names, ...(cluster && { cluster }) };
  }

  async function recordAll(): Promise<void> {
    for (let gap = store.read().unrecorded[0]; gap !== undefined; gap = store.read().unrecorded[0]) {
      await recording.record(gapStatement(gap));
      store.write({ unrecorded: store.read().unrecorded.filter((one) => one !== gap) });
    }
  }

  function flush(): Promise<void> {
    flushing ??= recordAll()
      .catch(() => undefined)
      .finally(() => {
        flushing = undefined;
      });
    return flushing;
  }

  return {
    describe,
    report(detected) {
      const gap = describe(detected);
      log({ level: 'error', event: 'coverage', ...detected, message: `coverage gap: ${gapText(gap)}` });
      reported.set(gap.cause, now().getTime() / 1000);
      store.write({ unrecorded: withGap(store.read().unrecorded, gap) });
      void flush();
      if (gap.to !== undefined) onEnded?.({ from: gap.from, to: gap.to });
    },
    flush,
  };
}

function withGap(waiting: readonly Gap[], gap: Gap): readonly Gap[] {
  const last =
    waiting.length < MOST_WAITING ? undefined : waiting.findLast(({ cause }) => cause === gap.cause);
  if (last === undefined) return [...waiting, gap];
  const { records, ...joined } = { ...gap, from: last.from };
  const sum = records === undefined || last.records === undefined ? {} : { records: records + last.records };
  return [...waiting.filter((one) => one !== last), { ...joined, ...sum }];
}
