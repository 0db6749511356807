// SPDX-License-Identifier: Apache-2.0
// A check of `countersign doctor`: reads from the server's `/metrics` when it last read each record source. A server that cannot read its
// sources misses new approvals and revocations.
import type { GaugeName } from '../../observability/gauges.ts';
import { type Diagnosis, diagnosesFor } from '../diagnosis.ts';
import { type FetchedMetrics, seriesIn } from '../metrics.ts';

const OLD_SECONDS = 300;
const { ok, warn, fail } = diagnosesFor('sources');

/** Rates each source. Unreadable metrics are only a warning, because they may be private. */
export const checkSourceAges = (metrics: FetchedMetrics): readonly Diagnosis[] =>
  'text' in metrics
    ? rateSourceAges(metrics.text)
    : [warn(`the age of the record sources is not known: ${metrics.why}`, metrics.hint)];

/** The values of one gauge, by the label `source` with its quotes. */
const bySource = (metrics: string, gauge: GaugeName): ReadonlyMap<string, number> =>
  new Map(seriesIn(metrics, gauge).map(({ labels, value }) => [`"${labels['source']}"`, value]));

/**
 * Rates each source in the text of `/metrics`. It fails if it keeps new sets from starting or was not read for `OLD_SECONDS`, and is a
 * warning if only its last poll failed.
 */
export function rateSourceAges(metrics: string): readonly Diagnosis[] {
  const [ages, up] = [bySource(metrics, 'record_source_age_seconds'), bySource(metrics, 'record_source_up')];
  const blocking = bySource(metrics, 'record_source_blocking');
  const hint = 'the log of the server says why';
  if (up.size === 0)
    return [
      warn('the server polls no record source', 'check that the server has this version and this Project'),
    ];
  return [...up].map(([source, isUp]) => {
    const age = ages.get(source);
    if (age === undefined || !Number.isFinite(age))
      return fail(`the server has never read the record source ${source}`, hint);
    if (blocking.get(source) === 1)
      return fail(
        `the server has not read the record source ${source} for ${Math.round(age)} s, so no new set starts`,
        hint,
      );
    const message = `the server read the record source ${source} ${Math.round(age)} s ago`;
    if (age >= OLD_SECONDS) return fail(`${message}, so it misses new approvals and revocations`, hint);
    return isUp === 1 ? ok(message) : warn(`${message}, and its last poll failed`, hint);
  });
}
