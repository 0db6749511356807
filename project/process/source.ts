// SPDX-License-Identifier: Apache-2.0
// The ways in which a check, an admission and the web UI get the evidence for a promotion.
import type { Environment } from '../../engine/config/project.ts';
import type { Refusal } from '../../engine/delivery/bundle/set.ts';
import { runKey } from '../../engine/delivery/timeline/timeline.ts';
import type { ProvedEvidence } from '../../engine/process/evidence.ts';
import type { PromotionEvidence, SetImage } from '../../engine/process/facts.ts';

/**
 * Asks afresh what an environment has signed about these images (`imagesToAsk`), and what it has revoked.
 * Rejects with {AttestError} SERVER_* | LEDGER_* if it gives no answer.
 */
export type EvidenceSource = (environment: string, images: readonly string[]) => Promise<ProvedEvidence>;

/** The digests of images. Each comes a second time with the name of an application, whose own statements are then searched too. */
export const imagesToAsk = (images: readonly SetImage[], application?: string): readonly string[] =>
  [...new Set(images.flatMap(({ digest }) => digest ?? []))].flatMap((digest) =>
    application === undefined ? digest : [digest, runKey(application, digest)],
  );

/** The names of an environment and of those that it promotes from. */
export const stagesOf = ({ name, promotion }: Pick<Environment, 'name' | 'promotion'>): readonly string[] => [
  name,
  ...(promotion?.from ?? []),
];

/** The evidence of a server, which also keeps what it has last learnt. */
export interface ServerEvidence {
  readonly source: EvidenceSource;
  /**
   * The last known evidence of an environment and those of its `promotion.from`. It has all their revocations. Its statements are about
   * the images that run there, and those that `source` was asked about lately.
   */
  known(environment: Pick<Environment, 'name' | 'promotion'>): PromotionEvidence;
  /** The last known evidence of all environments that take part in this server's promotions. */
  all(): PromotionEvidence;
  /** Makes `known` cover these images soon. */
  want(environment: Pick<Environment, 'name' | 'promotion'>, images: readonly string[]): void;
  /** Why no set that rests on an earlier environment may start: its revocations are unknown, or older than five minutes. */
  stale(environment: Pick<Environment, 'promotion'>): Refusal | undefined;
  /** Calls the listener with the name of each environment whose statements or revocations have changed. */
  onChange(listener: (environment: string) => void): void;
}
