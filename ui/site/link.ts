// SPDX-License-Identifier: Apache-2.0
// What the pages ask of the server that they belong to. The answers cross a thread, so they are plain values.
import type { StatementFile } from '../../engine/people/index.ts';

/** One part of the guard and its state. */
export interface HealthCheck {
  readonly part: string;
  readonly state: 'good' | 'warning' | 'failing' | 'unknown';
  /** The state in a sentence. */
  readonly text: string;
  /** What to do; absent if nothing. */
  readonly next?: string;
}

export interface ServerLink {
  /** The health of webhook, ledger, certificates, policies and record sources. */
  health(): Promise<readonly HealthCheck[]>;
  /** The signed statements of people that the record sources hold. */
  published(): Promise<readonly StatementFile[]>;
  /** The public keys (SPKI DER) that sign this server's records. */
  recordKeys(): Promise<readonly Uint8Array[]>;
  /** Makes the server read signed statements again, so that a new one counts at once. */
  reread(): Promise<void>;
}
