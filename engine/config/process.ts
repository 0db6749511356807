// SPDX-License-Identifier: Apache-2.0
// The keys of an environment that declare the deployment process: where a version comes from, when nothing may change, and who is told.

/** A value from Prometheus that must be within a limit at the end of a soak. It has `below`, `above`, or both. */
export interface MetricRule {
  readonly name: string;
  readonly prometheus: string;
  /** PromQL, with the placeholders `$namespace`, `$workload` and `$soak`. */
  readonly query: string;
  readonly below?: number;
  readonly above?: number;
  /** The environments whose workloads are measured. Default: all of the promotion's `from`. */
  readonly from?: readonly string[];
}

/** Each new image must have run for `soak` in every environment of `from`. A loaded Project has their full names. */
export interface PromotionRule {
  readonly from: readonly string[];
  /** Default: `0s`, so the image must have been ready once. */
  readonly soak?: string;
  readonly metrics?: readonly MetricRule[];
}

/** A time in which no set starts. Without `end` and `duration`, it lasts until it is removed. */
export interface FreezeRule {
  readonly reason: string;
  /** A cron expression, or a local time such as `2027-12-20T00:00`. `end` has the same form as `start`. */
  readonly start: string;
  readonly end?: string;
  readonly duration?: string;
  /** A name of the IANA database. Default: `UTC`. */
  readonly timeZone?: string;
}

/** What an approval can lift for one set. */
export type Liftable = 'freezes' | 'promotion';

/** A receiver of messages. `url` and `secret` are names of variables that begin with `COUNTERSIGN_NOTIFY_`. */
export interface NotifyRule {
  readonly to: 'slack' | 'teams' | 'email' | 'webhook';
  readonly url: string;
  readonly secret?: string;
  /** Stages of a change, `drift` and `attention`. */
  readonly when: readonly string[];
}

/** The keys of an environment about its process. */
export interface EnvironmentProcess {
  readonly promotion?: PromotionRule;
  readonly freezes?: readonly FreezeRule[];
  readonly notify?: readonly NotifyRule[];
}
