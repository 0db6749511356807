// SPDX-License-Identifier: Apache-2.0
// A check of `countersign doctor`: reads from the server's `/metrics` whether its notifications arrive.
import { type Diagnosis, diagnosesFor } from './diagnosis.ts';
import { type FetchedMetrics, seriesIn } from './metrics.ts';

const { warn } = diagnosesFor('notifications');

/** One warning for each failing receiver. Another check reports metrics that cannot be read. */
export const checkReceivers = (metrics: FetchedMetrics): readonly Diagnosis[] =>
  ('text' in metrics ? seriesIn(metrics.text, 'notify_up') : [])
    .filter(({ value }) => value === 0)
    .map(({ labels }) =>
      warn(
        `the messages to ${labels['receiver']} do not arrive`,
        'countersign status says why; check the variable, the receiver and the NetworkPolicy',
      ),
    );
