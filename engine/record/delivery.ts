// SPDX-License-Identifier: Apache-2.0
// Recognises the statements that a webhook writes besides its decisions.
import { listAt, textAt } from '../../attest/members.ts';

export const DELIVERY_TYPES = {
  applied: 'https://countersign.dev/attestation/applied/v1',
  event: 'https://countersign.dev/attestation/delivery-event/v1',
  gap: 'https://countersign.dev/attestation/coverage-gap/v1',
} as const;

const TYPES: readonly unknown[] = Object.values(DELIVERY_TYPES);

export const isAboutDelivery = (predicateType: unknown): boolean => TYPES.includes(predicateType);

/** The digests of the sets that such a statement is about. */
export const setsIn = (statement: unknown): readonly string[] =>
  [
    ...listAt(statement, 'subject')
      .filter((subject) => textAt(subject, 'name') === 'set.txt')
      .map((subject) => textAt(subject, 'digest', 'sha256')),
    ...listAt(statement, 'predicate', 'events').map((event) => textAt(event, 'set')),
  ].filter((digest) => digest !== undefined);
