// SPDX-License-Identifier: Apache-2.0
// What the applications of the team pay would have reported in staging.
import { HOUR_MS, MINUTE_MS } from '../../../base/units.ts';
import type { Clock } from './clock.ts';
import type { Series } from './prometheus.ts';

/** Errors an hour. The application `silent` reports nothing. The template allows fewer than five in two hours. */
const RATES = { pay: 1, broken: 0, sleeper: 0, revoked: 0, late: 0, noisy: 30 };

/** A counter for each application, with a sample for each minute of the Friday. Nothing is left to find at any later time. */
export function errorSeries(clock: Clock): readonly Series[] {
  const startMs = clock.at('Friday', '0:00');
  const elapsed = Array.from({ length: 24 * 60 }, (_, minute) => minute * MINUTE_MS);
  return Object.entries(RATES).map(([job, rate]) => ({
    labels: { __name__: 'errors_total', namespace: 'pay', job },
    samples: elapsed.map((ms) => ({ timeMs: startMs + ms, value: Math.floor((ms / HOUR_MS) * rate) })),
  }));
}
