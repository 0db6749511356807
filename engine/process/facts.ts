// SPDX-License-Identifier: Apache-2.0
// The facts about promotion and freezes, as plain values. Times are RFC 3339 in UTC. Digests of statements, sets and records are SHA-256
// in hex, and those of images are written `sha256:…`.

/** An interval in which a server saw an image run without a break. It is an entry of `runs` in `applied/v1`. */
export interface ImageRun {
  readonly image: string;
  /** The ids of the application's objects that have the image. */
  readonly workloads: readonly string[];
  /** `ready`: their pods were ready. `stored`: no object has lasting pods, as with a Job or CronJob, and the whole set was ready. */
  readonly how: 'ready' | 'stored';
  readonly from: string;
  /** The last time at which the server saw the image run. */
  readonly until: string;
  /** Why the interval has ended. Absent while it goes on. */
  readonly ended?: 'unready' | 'replaced' | 'unobserved';
  /** The sets that ran the image in this interval, and their records. */
  readonly sets: readonly string[];
  readonly records: readonly string[];
}

/** An `applied/v1` statement that the server of its environment has signed. */
export interface AppliedImages {
  readonly statement: string;
  readonly environment: string;
  readonly set: string;
  readonly record: string;
  readonly time: string;
  readonly application?: string;
  readonly revision?: string;
  /** The digests of the set's images, ready or not. */
  readonly images: readonly string[];
  /** Those of `images` that no object with lasting pods has. */
  readonly storedOnly?: readonly string[];
  readonly runs: readonly ImageRun[];
}

/** The verified statements that a promotion is decided from. */
export interface PromotionEvidence {
  /** From the environment itself, and from those of `from`. */
  readonly applied: readonly AppliedImages[];
  /** The revoked sets and records of these environments. */
  readonly revoked: readonly { readonly environment: string; readonly digest: string }[];
}

/** An image of the set that is to be promoted. */
export interface SetImage {
  readonly ref: string;
  readonly digest?: string;
  /** Set if an object with lasting pods has it, such as a Deployment. Only a run with ready pods counts for such an image. */
  readonly isLasting?: true;
}

/** How far an image has come in one earlier environment. Only `missing` has no further fields. */
export type Soak = { readonly environment: string } & (
  | { readonly state: 'missing' }
  | {
      readonly state: 'finished' | 'running' | 'interrupted' | 'replaced' | 'revoked';
      readonly statement: string;
      readonly set: string;
      readonly workloads: readonly string[];
      readonly from: string;
      readonly until: string;
      /** When the soak was finished, or would have been. */
      readonly end: string;
    }
);

/** One image with its soaks. An image without a digest has none, and neither has one that the environment has had before (`known`). */
export interface PromotedImage extends SetImage {
  readonly known?: { readonly statement: string; readonly set: string };
  readonly soaks: readonly Soak[];
}

/** One question for Prometheus: a metric of one workload at the end of its soak. */
export interface MetricQuery {
  readonly name: string;
  readonly environment: string;
  readonly workload: string;
  readonly prometheus: string;
  /** The query with its placeholders filled in. */
  readonly query: string;
  readonly time: string;
}

/** The answer of Prometheus: one value for each series, as text such as `0.5` or `NaN`. */
export interface Measurement extends MetricQuery {
  readonly values: readonly string[];
}

/** The promotion of one set. Rules see it as `input.context.promotion`. */
export interface Promotion {
  readonly from: readonly string[];
  readonly soak: string;
  readonly images: readonly PromotedImage[];
  readonly metrics: readonly (Measurement & { readonly passes: boolean })[];
}

/** One occurrence of a freeze. It lasts from `start` until just before `end`. Rules see those in force as `input.context.freezes`. */
export interface Freeze {
  readonly reason: string;
  readonly start: string;
  /** Absent: it lasts until it is removed from the Project. */
  readonly end?: string;
}
