// SPDX-License-Identifier: Apache-2.0
// Reports the state of each record source from which the webhook reads approved change bundles: as gauges, as a log line after each change,
// and as an age for denials. It also decides when a source has failed for so long that no new set may start.
import { durationMs } from '../../../engine/config/delivery.ts';
import type { Refusal } from '../../../engine/delivery/bundle/set.ts';
import type { Gauges } from '../../observability/gauges.ts';
import type { Log } from '../../observability/log.ts';
import type { PolledSource, PollResult } from './messages.ts';

export interface SourceAge {
  readonly source: string;
  /** The time since the source was last read completely. Undefined if it never was. */
  readonly ageMs: number | undefined;
  /** Why the last poll failed. */
  readonly failure?: string;
}

type ListedSource = Pick<PolledSource, 'name' | 'everyMs' | 'mayFailFor'>;

export interface SourcesStatus {
  /** Replaces the list of sources. */
  list(sources: readonly ListedSource[]): void;
  /** Sets the state from the cache, unless the source was polled already. */
  restore(source: string, cached: PollResult | undefined): void;
  fail(source: string, failure: string): void;
  report(source: string, polled: PollResult): void;
  ages(): readonly SourceAge[];
  /** Why no new set may start. Undefined if no source has failed for longer than its `mayFailFor`. */
  stale(): Refusal | undefined;
}

const MAY_FAIL_FOR = '5m';

/** The most log lines about ignored entries for one poll. */
const MOST_LINES = 10;
const UNREAD: PollResult = {
  readMs: undefined,
  failure: undefined,
  hasMore: false,
  counts: { changes: 0, statements: 0, ignored: 0 },
  ignored: [],
};

export function openSourcesStatus({
  log,
  gauges,
  now,
}: {
  log: Log;
  gauges: Gauges;
  now: () => Date;
}): SourcesStatus {
  let states = new Map<string, PollResult>();
  let listed: readonly ListedSource[] = [];
  const polledOnce = new Set<string>();
  const openedMs = now().getTime();
  const since = (ms: number): number => Math.max(0, now().getTime() - ms);
  const ages = (): readonly SourceAge[] =>
    [...states].map(([source, { readMs, failure }]) => ({
      source,
      ageMs: readMs === undefined ? undefined : since(readMs),
      ...(failure === undefined ? {} : { failure }),
    }));
  // The time counts from the last complete read, so a poll that hangs and a restart from the cache count as failing too. A source that
  // was never read may have failed for any time.
  const isStale = ({ name, everyMs, mayFailFor = MAY_FAIL_FOR }: ListedSource): boolean => {
    const readMs = states.get(name)?.readMs;
    return readMs === undefined || since(readMs) > everyMs + durationMs(mayFailFor);
  };
  gauges.publish('record_source_blocking', () => listed.map((one) => [one.name, Number(isStale(one))]));
  // A source that was never read is as old as the server, so that one alert covers both cases.
  gauges.publish('record_source_age_seconds', () =>
    [...states].map(([source, { readMs }]) => [source, since(readMs ?? openedMs) / 1000]),
  );
  gauges.publish('record_source_up', () =>
    [...states].map(([source, { failure }]) => [
      source,
      Number(polledOnce.has(source) && failure === undefined),
    ]),
  );
  gauges.publish('record_source_items', () =>
    [...states].flatMap(([source, { counts }]) =>
      Object.entries(counts).map(([kind, count]) => [source, kind, count] as const),
    ),
  );

  const status: SourcesStatus = {
    ages,
    stale: () => {
      const source = listed.find(isStale);
      const readMs = source && states.get(source.name)?.readMs;
      return source && staleRefusal(source, readMs === undefined ? undefined : since(readMs));
    },
    list: (sources) => {
      listed = sources;
      states = new Map(sources.map(({ name }) => [name, states.get(name) ?? UNREAD]));
    },
    restore: (source, cached) => {
      if (cached !== undefined && states.get(source) === UNREAD) states.set(source, cached);
    },
    fail: (source, failure) =>
      status.report(source, { ...(states.get(source) ?? UNREAD), failure, ignored: [] }),
    report: (source, polled) => {
      const before = states.get(source);
      if (before === undefined) return;
      const say = (level: 'info' | 'warn', message: string): void =>
        log({ level, event: 'sources', source, message, ...polled.counts });
      for (const { name, why } of polled.ignored.slice(0, MOST_LINES))
        say('warn', `${JSON.stringify(name)} does not count: ${why}`);
      if (polled.ignored.length > MOST_LINES)
        say('warn', `${polled.ignored.length - MOST_LINES} more entries do not count`);
      const change = describeChange(before, polled, polledOnce.has(source));
      if (change !== undefined) say(polled.failure === undefined ? 'info' : 'warn', change);
      states.set(source, polled);
      polledOnce.add(source);
    },
  };
  return status;
}

function staleRefusal({ name, mayFailFor = MAY_FAIL_FOR }: ListedSource, ageMs: number | undefined): Refusal {
  const state =
    ageMs === undefined
      ? 'has never been read'
      : `was last read ${Math.round(ageMs / 1000)} s ago and may fail for only ${mayFailFor} ("mayFailFor" under "recordSources")`;
  return {
    message: `no new set starts, because a revocation could be unseen: record source ${JSON.stringify(name)} ${state}`,
    remedy: 'repair the source or take it out of "recordSources", or break the glass in an emergency',
  };
}

function describeChange(
  before: PollResult,
  { failure, counts, readMs }: PollResult,
  wasPolled: boolean,
): string | undefined {
  if (failure !== undefined) {
    if (failure === before.failure) return undefined;
    const kept =
      readMs === undefined ? '' : `; its content of ${new Date(readMs).toISOString()} stays in use`;
    return `the source cannot be read: ${failure}${kept}`;
  }
  if (before.failure !== undefined) return 'the source can be read again';
  if (!wasPolled) return 'the source was read';
  return JSON.stringify(counts) === JSON.stringify(before.counts) ? undefined : 'the source has changed';
}
