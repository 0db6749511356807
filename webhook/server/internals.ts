// SPDX-License-Identifier: Apache-2.0
// The interface through which the web UI reads the state of the running webhook server and adds records to its ledger. Nothing here changes
// a decision.
import type { MessagePort } from 'node:worker_threads';
import type { SigstoreBundle } from '../../attest/index.ts';
import type { StatementFile } from '../../engine/approvals/index.ts';
import type { ApprovedSet } from '../../engine/delivery/bundle/set.ts';
import type { ServerEvidence } from '../../project/process/source.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { Requests } from '../api/changes/index.ts';
import type { ReceiverStatus } from '../observability/receivers.ts';
import type { Vitals } from '../observability/vitals.ts';
import type { TlsIdentity } from './connections/https.ts';

/** The things that change while a server runs: the Project, the signed statements and change bundles, or the TLS certificate. */
export type ServerChange = 'project' | 'statements' | 'certificate';

export interface ServerInternals {
  /** The Project in use. Undefined without one, and before the first load has succeeded. */
  found(): LoadedProject | undefined;
  certificate(): TlsIdentity;
  /** Readiness, recent admissions and gauges, for the page about the webhook's health. */
  vitals(): Vitals;
  /** The signed statements of people that the record sources hold. */
  published(): readonly StatementFile[];
  /** The change bundles that the record sources hold for protected environments. */
  sets(): readonly ApprovedSet[];
  /** The changes that `deploy` has asked for. */
  readonly requests: Requests;
  /** The last known evidence for promotions. */
  readonly evidence: Pick<ServerEvidence, 'all' | 'known' | 'onChange'>;
  /** The public key (SPKI DER) that signs the records. */
  readonly recordKey: Uint8Array;
  /** Signs a statement, adds it to the ledger and returns it with its proof. Rejects with {AttestError} KEY_… | LEDGER_… */
  record(statement: string): Promise<SigstoreBundle>;
  /** Adds a voucher for the provider's key to a file that was signed by login. The token is verified first. */
  vouchForLogin(text: string, now: Date): Promise<string>;
  /** Reads the signed statements and the record sources again, and releases the changes that have their approvals. A failure is logged. */
  reread(): Promise<void>;
  /** Calls the listener after each change. A server has one listener, which must not throw. */
  follow(listener: (subject: ServerChange) => void): void;
  /** Sets the gauges about the receivers of notifications. */
  reportReceivers(statuses: readonly ReceiverStatus[]): void;
  /** Makes the API of the web UI reachable at the webhook's address. Each request is sent as HTTP through a new channel. */
  forwardTo(openChannel: () => MessagePort): void;
  /** Makes each denial end with the URL of its decision in the web UI, and gives each requested change the URL of its page. */
  linkTo(
    pageOf: (decision: string) => string,
    changePageOf: (environment: string, set: string) => string,
  ): void;
}
