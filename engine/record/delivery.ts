// SPDX-License-Identifier: Apache-2.0
// Reads the statements that the webhook writes to the ledger besides its decisions: how completely a set was applied, when sets came into
// force or ended (delivery events), drift, comparisons, and periods without checks (coverage gaps). Searches and lists get them unverified,
// so any shape is accepted.
import { at, listAt, textAt } from '../../base/json/fields.ts';

export const DELIVERY_TYPES = {
  applied: 'https://countersign.dev/attestation/applied/v1',
  'delivery-event': 'https://countersign.dev/attestation/delivery-event/v1',
  drift: 'https://countersign.dev/attestation/drift/v1',
  comparison: 'https://countersign.dev/attestation/comparison/v1',
  'coverage-gap': 'https://countersign.dev/attestation/coverage-gap/v1',
  project: 'https://countersign.dev/attestation/project/v1',
} as const;

const TYPES: readonly unknown[] = Object.values(DELIVERY_TYPES);

export const isAboutDelivery = (predicateType: unknown): boolean => TYPES.includes(predicateType);

/** The digests of the sets that a statement about delivery names. As a subject, a set is called `set.txt`, the listing of its objects. */
export const setsIn = (statement: unknown): readonly string[] =>
  [
    ...listAt(statement, 'subject')
      .filter((subject) => textAt(subject, 'name') === 'set.txt')
      .map((subject) => textAt(subject, 'digest', 'sha256')),
    ...listAt(statement, 'predicate', 'events').map((event) => textAt(event, 'set')),
  ].filter((digest) => digest !== undefined);

/** The digests of the images that the predicate of an `applied/v1` lists, or has a run of. */
export const imagesIn = (predicate: unknown): readonly unknown[] => [
  ...listAt(predicate, 'images'),
  ...listAt(predicate, 'runs').map((run) => at(run, 'image')),
];

/** The digests of the records whose revocation the predicate of a `delivery-event/v1` notes. A snapshot only repeats them. */
export const revokedIn = (predicate: unknown): readonly string[] =>
  (at(predicate, 'snapshot') === undefined ? listAt(predicate, 'events') : [])
    .filter((event) => at(event, 'kind') === 'revoked')
    .flatMap((event) => textAt(event, 'record') ?? []);

/** The environments that a statement about delivery names. */
export const environmentsIn = (statement: unknown): readonly string[] =>
  [at(statement, 'predicate', 'environment'), ...listAt(statement, 'predicate', 'environments')].flatMap(
    (one) => textAt(one) ?? [],
  );

/** The name of the cluster of a statement other than a coverage gap, or else its uid. */
export const clusterIn = (statement: unknown): string | undefined =>
  textAt(statement, 'predicate', 'cluster', 'name') ?? textAt(statement, 'predicate', 'cluster', 'uid');
