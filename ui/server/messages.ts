// SPDX-License-Identifier: Apache-2.0
// The messages between the main thread of a server and the thread of its web UI.
import type { MessagePort } from 'node:worker_threads';
import type { SigstoreBundle } from '../../attest/index.ts';
import type { StatementFile } from '../../engine/approvals/index.ts';
import type { ApprovedSet } from '../../engine/delivery/bundle/set.ts';
import type { ChangeSummary } from '../../engine/delivery/request/view.ts';
import type { PromotionEvidence } from '../../engine/process/facts.ts';
import type { ContextOptions } from '../../kube/kubeconfig.ts';
import type { Host } from '../../project/host.ts';
import type { Installation } from '../../project/installation.ts';
import type { LedgerLocation } from '../../project/ledger/location.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { FileList } from '../../reports/packs/sealed.ts';
import type { PackedError } from '../../webhook/admission/packed_error.ts';
import type { LogEvent } from '../../webhook/observability/log.ts';
import type { ReceiverStatus } from '../../webhook/observability/receivers.ts';
import type { Vitals } from '../../webhook/observability/vitals.ts';
import type { TlsIdentity } from '../../webhook/server/connections/https.ts';
import type { PublishedSet, RequestContent, Sources } from '../site/index.ts';
import type { Exposure } from './exposure.ts';

/** The data that the web UI's thread (the "site") is started with. `found` is the loaded Project, and `place` locates the ledger. */
export interface SiteData {
  /** Undefined for a server without a web UI, whose thread only sends notifications. */
  readonly exposure: Exposure | undefined;
  /** When the thread was first started, in milliseconds of Unix time. */
  readonly startedMs: number;
  /** The certificate of the webhook, if the web UI uses it. */
  readonly tls: TlsIdentity | undefined;
  /** The secret that sessions are sealed with. */
  readonly secret: Uint8Array;
  readonly found: LoadedProject | undefined;
  readonly place: LedgerLocation;
  readonly host: Omit<Host, 'now'>;
  readonly installation: Installation;
  readonly cluster: Omit<ContextOptions, 'env'> | undefined;
  readonly recordKey: Uint8Array;
  readonly flags: Pick<Sources, 'registry' | 'policies' | 'clusterName'>;
}

/**
 * The methods that the web UI can call in the main thread, each with its result: metrics (`vitals`), signed statements (`published`),
 * change bundles without content (`sets`) or one with it (`approvedSet`), and the same for the `requests` of `deploy`.
 * `evidence` is the last known one for promotions, and `reread` reloads the statements.
 */
export interface CallResults {
  readonly vitals: Vitals;
  readonly published: readonly StatementFile[];
  readonly sets: readonly PublishedSet[];
  readonly approvedSet: ApprovedSet | undefined;
  readonly requests: readonly ChangeSummary[];
  readonly evidence: PromotionEvidence;
  readonly requestContent: RequestContent | undefined;
  readonly reread: undefined;
  readonly vouchForLogin: string;
  readonly signReport: SigstoreBundle;
}

export type ServerCall =
  | { readonly method: 'vitals' | 'published' | 'sets' | 'requests' | 'evidence' | 'reread' }
  | { readonly method: 'requestContent'; readonly environment: string; readonly set: string }
  | { readonly method: 'approvedSet'; readonly record: string }
  | { readonly method: 'vouchForLogin'; readonly text: string }
  | { readonly method: 'signReport'; readonly list: FileList };

/** A call with the port for its result. The main thread posts one `CallResponse` to `port`, and closes it. */
export type CallMessage = ServerCall & { readonly port: MessagePort };

export type CallResponse<Value> = { readonly value: Value } | { readonly error: PackedError };

export type ToSite =
  | { readonly subject: 'project'; readonly found: LoadedProject | undefined }
  | { readonly subject: 'certificate'; readonly tls: TlsIdentity }
  /** A request that has arrived at the webhook's address, as HTTP. */
  | { readonly subject: 'request'; readonly channel: MessagePort }
  | { readonly subject: 'statements' | 'close' };

/** The thread accepts connections. */
export interface ListeningAddress {
  readonly port: number;
  readonly oneTimeAddress: string | undefined;
}

export type FromSite =
  | CallMessage
  | { readonly listening: ListeningAddress }
  | { readonly failed: PackedError }
  | { readonly event: LogEvent }
  | { readonly oneTimeAddress: string }
  | { readonly receivers: readonly ReceiverStatus[] }
  | { readonly isClosed: true };
