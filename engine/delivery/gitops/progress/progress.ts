// SPDX-License-Identifier: Apache-2.0
// The state of a deployment that a pipeline waits for. Flux, Argo CD and the webhook's ledger each report it in this form.
import { quotedList } from '../../../../base/text.ts';

/** How far a change has come, according to one source. */
export interface Progress {
  /** `admitted`: the webhook has allowed every object, and nothing can confirm that they were stored. */
  readonly state: 'applied' | 'admitted' | 'waiting' | 'denied' | 'partial' | 'failed';
  /** May contain foreign text. */
  readonly message: string;
  /** One line for each object that was denied, is missing, is left over or has drifted, and then the next step. */
  readonly details?: readonly string[];
}

export const waiting = (message: string): Progress => ({ state: 'waiting', message });

/** The API server puts these words before the message of a webhook. */
const DENIAL = /admission webhook \\?"[^"\\]*\\?" denied the request/;

/** Whether the message of a deliverer quotes a denial. */
export const quotesDenial = (message: string): boolean => DENIAL.test(message);

/** A failure that a deliverer reports in its own words. */
export const reportedFailure = (message: string): Progress => ({
  state: quotesDenial(message) ? 'denied' : 'failed',
  message,
});

export const shownRevisions = (revisions: readonly string[]): string =>
  revisions.length === 0 ? 'no revision' : `revision ${quotedList(revisions)}`;
