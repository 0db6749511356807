// SPDX-License-Identifier: Apache-2.0
// In an environment with `promotion`, a set goes to the checking thread twice. The thread first lists its images. This thread then gathers
// their soaks and metrics, and the second pass evaluates the set with these facts.
import { gatherPromotion } from '../../../project/process/gather.ts';
import type { PrometheusOptions } from '../../../project/process/prometheus.ts';
import type { EvidenceSource } from '../../../project/process/source.ts';
import { WebhookError } from '../../error.ts';
import type { Log } from '../../observability/log.ts';
import type { CheckService } from './endpoint.ts';
import type { CheckThread } from './thread.ts';

/** Where a server learns about promotions. */
export interface PromotionSources extends Pick<PrometheusOptions, 'env'> {
  readonly source: EvidenceSource;
  readonly log: Log;
}

/** The check of a thread, with the facts that a promotion needs. */
export const withPromotion =
  (thread: Pick<CheckThread, 'check'>, { log, ...sources }: PromotionSources): CheckService['check'] =>
  async (body, facts, leftMs) => {
    const endMs = performance.now() + leftMs;
    const first = await thread.check(body, facts, leftMs);
    if ('decision' in first) return first;
    const { environment, time } = facts;
    // Half of the time is kept for the evaluation, and so a silent Prometheus is named before the check's own deadline.
    const { process, evidence, refused } = await gatherPromotion(
      first.images,
      { environment, application: first.application, rule: first.rule, time },
      { ...sources, timeoutMs: Math.floor((endMs - performance.now()) / 2) },
    );
    for (const message of new Set(refused)) log({ level: 'warn', event: 'check', environment, message });
    const second = await thread.check(body, { ...facts, process }, endMs - performance.now());
    if ('decision' in second) return { ...second, evidence };
    throw new WebhookError('INTERNAL', 'the check has not used the facts about its promotion');
  };
