// SPDX-License-Identifier: Apache-2.0
// What the requester of a change tells its approvers. The record signs that they said it, and nothing proves that it is true.

export const LINK_NAMES = ['commit', 'mergeRequest', 'pipeline'] as const;

export interface Purpose {
  readonly reason?: string;
  readonly ticket?: string;
  /** Addresses with https. */
  readonly links?: Readonly<Partial<Record<(typeof LINK_NAMES)[number], string>>>;
}
