// SPDX-License-Identifier: Apache-2.0
// The statement `applied/v1`, which the webhook signs to say whether all objects of an approved set have reached a cluster.
import type { ImageRun } from '../../process/facts.ts';
import type { Sha256 } from '../../record/listing.ts';

export const APPLIED_TYPE = 'https://countersign.dev/attestation/applied/v1';

/** The predicate of `applied/v1`. Its subject is the set. A later statement about the same set and cluster replaces an earlier one. */
export interface AppliedPredicate {
  readonly environment: string;
  /** The name that the server has for its cluster, and the uid of the namespace kube-system. */
  readonly cluster: { readonly name?: string; readonly uid?: string };
  /** RFC 3339 in UTC. */
  readonly time: string;
  /** The record that approves the set. */
  readonly record: Sha256;
  /**
   * - `complete`: the server has read each object back from the API server, and found it as approved.
   * - `admitted`: a server without a connection to the cluster has admitted each object. Nothing confirms that they were stored.
   * - `partial`: objects are missing or unreadable. `extra`: none is, but objects that should be gone are still there.
   */
  readonly status: 'complete' | 'admitted' | 'partial' | 'extra';
  /** When the set was found complete. A `complete` without it is from an earlier release, which read nothing back. */
  readonly completeAt?: string;
  /** When the workloads of the complete set were found available with the approved images. */
  readonly readyAt?: string;
  /** The lists below have at most 500 ids each. Statements of earlier releases lack the optional counts and lists. */
  readonly counts: { readonly [what in 'objects' | 'missing' | 'extra' | 'unseen']: number } & {
    readonly [what in 'unconfirmed' | 'unreadable' | 'unready']?: number;
  };
  readonly missing: readonly string[];
  readonly extra: readonly string[];
  /** Objects that were not read back, and do not block `complete`: admitted Secrets, hooks that are absent, and expired Jobs. */
  readonly unconfirmed?: readonly string[];
  /** The earlier name of `unconfirmed`. With the status `admitted`, it lists the objects that the webhook is never asked about. */
  readonly unseen: readonly string[];
  /** The missing objects that the server cannot read. */
  readonly unreadable?: readonly string[];
  /** The workloads of a complete set that are not available yet. */
  readonly unready?: readonly string[];
  /** Set if the statement only adds `images` or `runs` to an earlier one: the `time` of that one, whose status it repeats. */
  readonly repeats?: string;
  /** Only an environment that takes part in a promotion states the fields below. The first two are from the record. */
  readonly application?: string;
  readonly revision?: string;
  /** The digests of the set's images. */
  readonly images?: readonly string[];
  /** Those of `images` that no object with lasting pods has. Absent if there are none. */
  readonly storedOnly?: readonly string[];
  /** The runs of the application's images that have just begun, reached a soak or ended. */
  readonly runs?: readonly ImageRun[];
}

/** A short text that is the same for two statements if they say the same. It begins with the status. */
export const appliedSummary = ({
  status,
  counts,
  completeAt,
  readyAt,
}: Pick<AppliedPredicate, 'status' | 'counts' | 'completeAt' | 'readyAt'>): string =>
  [status, counts.missing, counts.extra, completeAt, readyAt].filter((part) => part !== undefined).join(' ');
