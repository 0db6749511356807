// SPDX-License-Identifier: Apache-2.0
// Gathers the facts about a promotion for a check that is signed: the soaks from signed statements, and then the metrics from Prometheus.
import { joinProved } from '../../engine/process/evidence.ts';
import type { SetImage } from '../../engine/process/facts.ts';
import { metricQueries } from '../../engine/process/metrics.ts';
import { type PromotionTarget, promotedImages, statementsOf } from '../../engine/process/soak.ts';
import type { ProcessFacts } from '../../engine/process/state.ts';
import { measure, type PrometheusOptions } from './prometheus.ts';
import { type EvidenceSource, imagesToAsk } from './source.ts';

export interface GatheredPromotion {
  readonly process: ProcessFacts;
  /** The files of the statements that the images rest on, for the change bundle. */
  readonly evidence: readonly Uint8Array[];
  /** Why other statements do not count. */
  readonly refused: readonly string[];
}

/**
 * Finds out how far the images of a set have come. The earlier environments are asked only about new images, so a change of
 * configuration alone passes while they are down.
 * Rejects with {AttestError} SERVER_* | LEDGER_* | PROMETHEUS_*
 */
export async function gatherPromotion(
  images: readonly SetImage[],
  target: PromotionTarget,
  { source, ...prometheus }: PrometheusOptions & { readonly source: EvidenceSource },
): Promise<GatheredPromotion> {
  const digests = imagesToAsk(images);
  if (digests.length === 0) return { process: {}, evidence: [], refused: [] };
  const own = await source(target.environment, digests);
  const fresh = promotedImages(images, own.evidence, target).filter(({ known }) => known === undefined);
  const wanted = imagesToAsk(fresh, target.application);
  const earlier = wanted.length === 0 ? [] : target.rule.from.map((name) => source(name, wanted));
  const { evidence, files, refused } = joinProved([own, ...(await Promise.all(earlier))]);
  const promoted = promotedImages(images, evidence, target);
  return {
    process: { images: promoted, measured: await measure(metricQueries(target.rule, promoted), prometheus) },
    evidence: statementsOf(promoted).flatMap((digest) => files.get(digest) ?? []),
    refused,
  };
}
