// SPDX-License-Identifier: Apache-2.0
// The input from which the web UI computes the changes of one environment, and the limits for trusting the index of the ledger.
import type { AnySignedStatement } from '../../engine/approvals/index.ts';
import type { ChangeSummary } from '../../engine/delivery/request/view.ts';
import type { ClusterTimeline } from '../../reports/summary/drift.ts';
import type { RecordIndex, Site } from '../site/index.ts';
import type { CheckRecord, CheckRef } from './checks.ts';
import type { TrustedRecordKeys } from './keys.ts';
import type { PublishedBundles } from './published.ts';

/** Everything that is known about one environment at one moment. */
export interface ChangeContext {
  readonly site: Omit<Site, 'changes'>;
  readonly environment: string;
  /** Whether the environment requires a record. The webhook then signs a timeline of the sets that start and are replaced in it. */
  readonly isProtected: boolean;
  /** False if the index could not read some entries. Those may arrive later, out of order. */
  readonly hasNoHoles: boolean;
  readonly keys: TrustedRecordKeys;
  /** The change bundles that the record sources have for the environment. */
  readonly published: PublishedBundles;
  /** The changes that `deploy` has requested for the environment, by their set. */
  readonly requests: ReadonlyMap<string, ChangeSummary>;
  /** The statements that people have signed for the environment. */
  readonly signed: readonly AnySignedStatement[];
  /** The most recently active cluster comes first. */
  readonly timelines: readonly ClusterTimeline[];
  /** The same, but also without a Project, which alone says whether an environment is protected. Drift is read from these. */
  readonly watched: readonly ClusterTimeline[];
  /** Milliseconds of Unix time. */
  readonly now: number;
  check(ref: CheckRef): Promise<CheckRecord | undefined>;
  /** The images of the admission at a ledger entry. Empty for a deletion; undefined for a subresource or an unreadable record. */
  imagesAt(entry: number): Promise<readonly string[] | undefined>;
}

/** The changes of a ledger with fewer records are read so fast that a page always waits for them. */
export const SMALL_LEDGER = 5_000;

/** The index is always some records behind a busy ledger. Up to this many do not count as incomplete. */
export const USUAL_LAG = 1_000;

/** Whether the index has the records of the ledger, so that no change is missing. */
export function isIndexComplete(records: Pick<RecordIndex, 'progress'>): boolean {
  const { done, total, trouble } = records.progress();
  return trouble === undefined && total - done <= USUAL_LAG;
}
