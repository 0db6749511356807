// SPDX-License-Identifier: Apache-2.0
// Describes the links of a record for people: the record that approved it, the record that it replaces or revokes, its actor, and its process.
import type { DecisionPredicate, Relation } from './predicate.ts';
import { processLines } from './process_lines.ts';

type RelationFields = Pick<
  DecisionPredicate,
  'approval' | 'actor' | 'previous' | 'coverageGap' | 'process' | 'approvalRule'
>;

const RELATIONS: Readonly<Record<Relation, string>> = {
  supersedes: 'replaces',
  'promoted-from': 'promotes the set of',
  'rollback-to': 'returns to the set of',
  revokes: 'revokes',
};

/**
 * Describes how a record is related to others, as pairs of a name and a text. A record refers to another one by the SHA-256 of its
 * statement. Empty for a record without such fields.
 */
export function relationsOf({
  approval,
  actor,
  previous,
  coverageGap,
  ...others
}: RelationFields): readonly [string, string][] {
  return [
    ...one('approval', approval, ({ sha256 }) => `allowed by record sha256:${sha256}`),
    ...one('actor', actor, actorText),
    ...one(
      'previous',
      previous,
      ({ relation, digest }) => `${RELATIONS[relation]} record sha256:${digest.sha256}`,
    ),
    ...one('coverage', coverageGap, ({ from, to }) => `the webhook did not answer from ${from} to ${to}`),
    ...processLines(others),
  ];
}

function actorText({
  class: kind,
  id,
  trust,
  owner,
  person,
  source,
}: NonNullable<RelationFields['actor']>): string {
  return [
    `${kind} ${JSON.stringify(id)} (${trust})`,
    ...(person === undefined ? [] : [`as ${JSON.stringify(person)}`]),
    ...(source === undefined ? [] : [`from ${source.kind} ${JSON.stringify(source.name)} (claimed)`]),
    ...(owner === undefined ? [] : [`for ${JSON.stringify(owner)}`]),
  ].join(', ');
}

const one = <T>(name: string, value: T | undefined, describe: (value: T) => string): [string, string][] =>
  value === undefined ? [] : [[name, describe(value)]];
