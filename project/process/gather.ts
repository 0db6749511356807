// SPDX-License-Identifier: Apache-2.0
// Gathers the facts about a promotion for a check that is signed: the soaks from signed statements, and then the metrics from Prometheus.
import type { SetImage } from '../../engine/process/facts.ts';
import { metricQueries } from '../../engine/process/metrics.ts';
import { type PromotionTarget, promotedImages, statementsOf } from '../../engine/process/soak.ts';
import type { ProcessFacts } from '../../engine/process/state.ts';
import { measure, type PrometheusOptions } from './prometheus.ts';
import type { EvidenceSource } from './source.ts';

export interface GatheredPromotion {
  readonly process: ProcessFacts;
  /** The files of the statements that the images rest on, for the change bundle. */
  readonly evidence: readonly Uint8Array[];
  /** Why other statements do not count. */
  readonly refused: readonly string[];
}

/**
 * Finds out how far the images of a set have come. A set without an image that has a digest needs no answer from anybody.
 * Rejects with {AttestError} SERVER_* | LEDGER_* | PROMETHEUS_*
 */
export async function gatherPromotion(
  images: readonly SetImage[],
  target: PromotionTarget,
  { source, ...prometheus }: PrometheusOptions & { readonly source: EvidenceSource },
): Promise<GatheredPromotion> {
  const digests = [...new Set(images.flatMap(({ digest }) => digest ?? []))];
  if (digests.length === 0) return { process: {}, evidence: [], refused: [] };
  const { evidence, files, refused } = await source(
    { name: target.environment, promotion: target.rule },
    digests,
  );
  const promoted = promotedImages(images, evidence, target);
  return {
    process: { images: promoted, measured: await measure(metricQueries(target.rule, promoted), prometheus) },
    evidence: statementsOf(promoted).flatMap((digest) => files.get(digest) ?? []),
    refused,
  };
}
