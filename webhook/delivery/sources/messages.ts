// SPDX-License-Identifier: Apache-2.0
// The messages between the webhook's main thread and the worker thread that reads record sources. A record source is a registry, folder or
// ledger in which pipelines publish change bundles (approved sets of objects) and signed statements (such as revocations). Verifying them
// is slow, so it happens outside the thread that answers admissions.
//
// The main thread sends three requests:
// 1. `use` configures the worker, at the start and after each change of the Project.
// 2. `poll` makes the worker download and verify the new entries of one source.
// 3. `review` fetches the resulting changes to the approved sets and statements.

import type { StatementFile } from '../../../engine/approvals/index.ts';
import type { Environment } from '../../../engine/config/project.ts';
import type { ApprovedSet, Order } from '../../../engine/delivery/bundle/set.ts';
import type { BundleSettings } from '../../../project/bundles/settings.ts';
import type { StoreAddress } from '../../../project/changes/stores/index.ts';
import type { verifyChange } from '../../../project/changes/verify.ts';
import type { Host } from '../../../project/host.ts';
import type { LoadedProject } from '../../../project/project.ts';

/** The Project and the policies that change bundles are verified against. */
export interface ChangeVerificationSettings {
  /** The loaded countersign.yaml with its folder. */
  readonly found: LoadedProject;
  /** The protected environments of this server. */
  readonly environments: readonly Environment[];
  /** The name of this cluster in the Project. */
  readonly cluster?: string | undefined;
  /** The policies in force, by environment. */
  readonly policies: Parameters<typeof verifyChange>[1]['policies'];
  /** The versions that this server has loaded, by environment. */
  readonly loads?: Parameters<typeof verifyChange>[1]['loads'];
}

/** The address of a source, and the pause between its polls. */
export interface PolledSource extends StoreAddress {
  readonly everyMs: number;
  /** How long the source may fail before no new set starts, such as `5m`. Absent: the default. */
  readonly mayFailFor?: string | undefined;
  /** Set for the server's own database if the Project does not list it. Only its statements are read. */
  readonly isImplied?: true;
}

/** The content of a `use` request: everything that the worker needs until the Project changes. */
export interface SourcesWorkerConfig extends ChangeVerificationSettings {
  readonly sources: readonly PolledSource[];
  /** The settings for OCI registries, without the clock, because a function cannot be sent to a thread. */
  readonly registry: Omit<BundleSettings, 'host'> & { readonly host: Omit<Host, 'now'> };
  /** The URL of the server's own ledger, if that is in PostgreSQL. */
  readonly url: string | undefined;
}

/** An entry of a source that is unusable, for example because its signature is invalid. */
export interface IgnoredEntry {
  readonly name: string;
  readonly why: string;
}

/** The result of a `poll` request: the state of that source, for the log and the metrics. */
export interface PollResult {
  /** When the source was last read completely, as Unix time in milliseconds. */
  readonly readMs: number | undefined;
  readonly failure: string | undefined;
  /** Whether the poll reached its time limit with entries unread. The main thread then polls again at once. */
  readonly hasMore: boolean;
  readonly counts: { readonly changes: number; readonly statements: number; readonly ignored: number };
  /** The entries that this poll found to be unusable. */
  readonly ignored: readonly IgnoredEntry[];
}

/** The result of a `review` request: the changes since the previous one. An optional field is absent if it is unchanged. */
export interface SourcesUpdate {
  /** The digests of all change bundles in the sources. The main thread drops the sets of any others. */
  readonly listed?: readonly string[];
  /** The sets whose verification has a new result, by the digest of their change bundle. Undefined means that the set must be dropped. */
  readonly sets: ReadonlyMap<string, ApprovedSet | undefined>;
  /** The signed rollbacks and reinstatements, which put an earlier set in force again. */
  readonly orders?: readonly Order[];
  /** The published statements that can affect an evaluation. */
  readonly statements?: readonly StatementFile[];
  /** Whether change bundles still wait to be verified again. The main thread then sends another `review` at once. */
  readonly hasMore: boolean;
  readonly warnings: readonly string[];
}

/** A request to the worker. `poll` holds the address of a source, `review` the current time, and `inForce` the records whose sets are in force. */
export type SourcesRequest =
  | { readonly use: SourcesWorkerConfig }
  | { readonly poll: string; readonly now: Date }
  | { readonly review: Date; readonly inForce?: ReadonlySet<string> | undefined };

/** The response of the worker. Only the field that belongs to the request is set. */
export interface SourcesResponse {
  /** For `use`: the state of each source according to the cache on disk, by its address. */
  readonly restored?: ReadonlyMap<string, PollResult>;
  readonly polled?: PollResult | undefined;
  readonly update?: SourcesUpdate | undefined;
}
