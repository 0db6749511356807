// SPDX-License-Identifier: Apache-2.0
// What is stored about one receiver: its position in the ledger, what it was told last, and the messages that it has not accepted yet.
import { parseJson } from '../../base/json/parse.ts';
import type { Stage } from '../site/index.ts';
import type { Message } from './message.ts';

/** The latest stage of a change that was seen for a receiver, whether or not the receiver wants that stage. */
export interface KnownChange {
  readonly environment: string;
  readonly set: string;
  readonly stage: Stage;
  /** The rules that its latest check has failed. */
  readonly rules: readonly string[];
  /** The id of that stage's message. */
  readonly id: string;
  readonly atMs: number;
}

/** How far the ledger was followed for a receiver. */
export interface Position {
  /** The next entry to read. */
  readonly entry: number;
  /** When the receiver was added. It gets nothing about earlier times. */
  readonly sinceMs: number;
  /** The environments whose open changes are in `changes`. */
  readonly environments: readonly string[];
  readonly changes: readonly KnownChange[];
  /** When each message that may repeat was last queued, by its digest. */
  readonly recent: readonly (readonly [digest: string, atMs: number])[];
  /** The digests of the overview's entries and of the drift that lasts. Absent before the first look. */
  readonly standing?: readonly string[] | undefined;
}

export interface Queued {
  readonly message: Message;
  readonly queuedMs: number;
  /** Set if the other recipients have the message: the digests of those who lack it, and when to try them again. */
  readonly deferred?: { readonly recipients: readonly string[]; readonly untilMs: number };
}

export interface Progress {
  readonly position?: Position;
  readonly queue: readonly Queued[];
  /** Why the last attempt failed, without the address. Absent after a success. */
  readonly failure?: string | undefined;
  /** What is wrong with the receiver's variables on the replica that sends. */
  readonly fault?: string | undefined;
  /** The time that the receiver has asked for with `Retry-After`. */
  readonly notBeforeMs?: number | undefined;
  /** How many messages were given up. */
  readonly dropped: number;
}

export const readProgress = (text: string | undefined): Progress =>
  text === undefined ? { queue: [], dropped: 0 } : parseJson(text);

/** The stored progress of a receiver that this replica sends to. */
export interface HeldProgress {
  current(): Progress;
  /** Stores a change, which counts only afterwards. Rejects if it cannot be stored. */
  update(change: (progress: Progress) => Progress): Promise<void>;
  /** False once another replica may have taken the receiver. */
  isHeld(): boolean;
}
