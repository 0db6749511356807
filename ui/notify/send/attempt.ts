// SPDX-License-Identifier: Apache-2.0
// The result of one attempt to send. A failure is told in our own words, because an answer or an error can quote the secret address.
import { errorField } from '../../../base/error.ts';
import type { LinkedMessage } from './formats.ts';

export interface Failure {
  readonly why: string;
  /** `message`: the receiver refuses this message, and may accept others. `partly`: some recipients have it. `gone`: it wants no more messages. */
  readonly kind?: 'message' | 'partly' | 'gone' | undefined;
  readonly retryAfterMs?: number | undefined;
  /** With `partly`: the digests of the recipients who are refused only for now. */
  readonly deferred?: readonly string[];
}

/** Sends one message, and resolves with undefined if the receiver has accepted it. Never rejects. `only` is an earlier `deferred`. */
export type Send = (
  message: LinkedMessage,
  now: Date,
  signal: AbortSignal,
  only?: readonly string[],
) => Promise<Failure | undefined>;

export const ATTEMPT_MS = 15_000;

/** The failure of a connection, with a code such as `ECONNREFUSED` if the error has one. */
export function unreachable(error: unknown): Failure {
  const code = errorField(error, 'code');
  const isPlain = typeof code === 'string' && /^[A-Z_]{3,50}$/.test(code);
  return { why: isPlain ? `the connection failed with ${code}` : 'it did not answer' };
}
