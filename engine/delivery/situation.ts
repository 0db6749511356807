// SPDX-License-Identifier: Apache-2.0
// The state that the delivery check reads: the approved sets of an environment (catalogue) and the history of those in force (timeline).

import type { Environment } from '../config/project.ts';
import type { PromotionEvidence } from '../process/facts.ts';
import type { Refusal } from './bundle/set.ts';
import type { Catalogue } from './catalogue.ts';
import type { ServerAccount } from './reader.ts';
import type { Timeline } from './timeline/timeline.ts';

/** Everything that is known about one protected environment at one moment. */
export interface Situation {
  readonly environment: Environment;
  readonly catalogue: Catalogue;
  readonly timeline: Timeline;
  readonly now: Date;
  /** Set if no record counts at present: the timeline could not be read, or the Project's `clusters` lack this cluster. */
  readonly outage?: Refusal | undefined;
  /** Set while a record source has failed for too long. It could hold a revocation, so no new set starts. */
  readonly staleSource?: Refusal | undefined;
  /** What the server knows of the environments that this one promotes from. Without it, no set starts that rests on one of them. */
  readonly earlier?: EarlierEnvironments | undefined;
  /** The service account of the webhook. Undefined if the server has no connection to its cluster. */
  readonly account?: ServerAccount | undefined;
}

/** The last known revocations of an environment and those of its `promotion.from`, and why they are too old to rely on. */
export interface EarlierEnvironments {
  known(environment: Environment): Pick<PromotionEvidence, 'revoked'>;
  stale(environment: Environment): Refusal | undefined;
}

/** The application name that marks the sets from `countersign adopt`, which describe what already runs. */
export const ADOPTED = 'adopted';

/** The first characters of a digest, for messages. */
export const shortSetDigest = (digest: string): string => `sha256:${digest.slice(0, 12)}`;

/** A time to the minute, for messages. */
export const minuteOf = (time: string): string => `${new Date(time).toISOString().slice(0, 16)}Z`;
