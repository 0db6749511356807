// SPDX-License-Identifier: Apache-2.0
// The calls that the web UI can make to the server's main thread. The results cross a thread, so they are plain values.

import type { StatementFile } from '../../engine/approvals/index.ts';
import type { ApprovedSet } from '../../engine/delivery/bundle/set.ts';
import type { ChangeSummary, SetContent } from '../../engine/delivery/request/view.ts';
import type { PromotionEvidence } from '../../engine/process/facts.ts';
import type { SignList } from '../../reports/packs/sealed.ts';

/** The state of one part of the server, such as the webhook or the ledger. */
export interface HealthCheck {
  readonly part: string;
  readonly state: 'good' | 'warning' | 'failing' | 'unknown';
  /** The state in a sentence. */
  readonly text: string;
  /** The next step for the operator. Absent if no action is required. */
  readonly next?: string;
}

/**
 * A change bundle without its content. `digest` names its set, and `record` its record. `refusal`: the bundle is invalid. `startRefusal`:
 * its set may not be applied for the first time. `revoked`: somebody has taken it back.
 */
export type PublishedSet = Pick<
  ApprovedSet,
  | 'digest'
  | 'record'
  | 'id'
  | 'environment'
  | 'time'
  | 'startBy'
  | 'application'
  | 'refusal'
  | 'startRefusal'
  | 'revoked'
>;

export type RequestContent = Pick<SetContent, 'listing' | 'objects'>;

export interface ServerLink {
  /** The health of webhook, ledger, certificates, policies and record sources. */
  health(): Promise<readonly HealthCheck[]>;
  /** The signed statements of people that the record sources hold. */
  published(): Promise<readonly StatementFile[]>;
  /** The change bundles that the record sources hold for protected environments. */
  sets(): Promise<readonly PublishedSet[]>;
  /** A change bundle with its objects, by the digest of its record. Among several copies, an accepted one is preferred. */
  approvedSet(record: string): Promise<ApprovedSet | undefined>;
  /** The changes that `deploy` has requested, which all replicas share. */
  requests(): Promise<readonly ChangeSummary[]>;
  /** The listing and the objects of a requested change. */
  requestContent(environment: string, set: string): Promise<RequestContent | undefined>;
  /** The last known evidence for promotions, from this cluster and from others. Absent: the web UI reads this ledger's. */
  evidence?(): Promise<PromotionEvidence>;
  /** The public keys (SPKI DER) that sign this server's records. */
  recordKeys(): Promise<readonly Uint8Array[]>;
  /** Signs the list of a report's files with the key for records, and adds it to the ledger. Rejects with {AttestError} KEY_… | LEDGER_… */
  readonly signReport: SignList;
  /** Adds the server's voucher for the provider's key to a file that was signed by login. */
  vouchForLogin(text: string): Promise<string>;
  /** Makes the server read signed statements again, so that a new one counts at once. */
  reread(): Promise<void>;
}
