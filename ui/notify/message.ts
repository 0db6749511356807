// SPDX-License-Identifier: Apache-2.0
// A notification, before it gets the format of its receiver. It is made of names, rule codes and times, and never of a finding's message.
import { createHash } from 'node:crypto';
import type { Stage } from '../site/index.ts';

/** Something that a change still needs. */
export interface Missing {
  readonly kind: 'approval' | 'soak' | 'metric' | 'freeze';
  readonly text: string;
  /** The people and groups who can give the approval, or lift the finding. */
  readonly who: readonly string[];
  /** From when it is no longer missing, RFC 3339. */
  readonly notBefore?: string | undefined;
}

export interface Message {
  /** The same for each attempt. */
  readonly id: string;
  readonly event: Stage | 'drift' | 'attention';
  /** When it happened, RFC 3339. */
  readonly time: string;
  readonly title: string;
  /** Absent for an entry of the overview. */
  readonly environment?: string;
  readonly application?: string | undefined;
  /** SHA-256 (hex) of the change's set. */
  readonly set?: string;
  readonly requester?: string | undefined;
  readonly missing?: readonly Missing[];
  /** The codes of the rules that deny. */
  readonly rules?: readonly string[];
  /** Further sentences. */
  readonly details?: readonly string[];
  /** The page with the details, as a path on the server. */
  readonly path: string;
}

/** A short name that is the same for the same parts. */
export const digestOf = (...parts: readonly unknown[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 32);
