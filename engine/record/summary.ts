// SPDX-License-Identifier: Apache-2.0
// Extracts from any statement in the ledger the columns for lists of records, and the terms for the search index. Nothing is verified here.

import type { RecordTerms, SearchTerm } from '../../attest/index.ts';
import { at, listAt } from '../../base/json/fields.ts';
import { tryParseJsonBytes } from '../../base/json/parse.ts';
import { statedDrift } from '../delivery/drift/stated.ts';
import { environmentsIn, imagesIn, isAboutDelivery, revokedIn, setsIn } from './delivery.ts';
import { LARGE_PREDICATE_TYPE } from './listing.ts';
import { describeDeliveryStatement } from './outcome.ts';

/** The version of the terms that `termsOf` derives. Change it whenever the terms change, so that all indexes are rebuilt. */
export const TERMS_VERSION = '4';

/** The columns of a record in a list. Fields that the statement does not have are absent. Nothing here is verified. */
export interface Summary {
  readonly id?: string;
  /** RFC 3339. */
  readonly time?: string;
  readonly predicateType: string;
  readonly phase?: string;
  readonly verdict?: string;
  readonly environment?: string;
  readonly actor?: string;
  /** SHA-256 of the first subject, hex. */
  readonly subject?: string;
  /** The outcome of a statement about delivery, in words. */
  readonly outcome?: string;
  /** Rules with a finding that failed or was an error, each once. */
  readonly rules: readonly string[];
}

const text = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);
const texts = (values: readonly unknown[]): readonly string[] =>
  values.filter((value) => typeof value === 'string');

/** Summarises any statement, including those of other tools. Never throws. */
export const summarizeStatement = (payload: Uint8Array): Summary => summarise(tryParseJsonBytes(payload));

function summarise(statement: unknown): Summary {
  const predicate = at(statement, 'predicate');
  const of = (name: string, ...path: readonly string[]): Record<string, string> => {
    const found = text(at(predicate, ...path));
    return found === undefined ? {} : { [name]: found };
  };
  const subject = text(at(listAt(statement, 'subject')[0], 'digest', 'sha256'));
  return {
    ...of('id', 'id'),
    ...of('time', 'time'),
    predicateType: text(at(statement, 'predicateType')) ?? '',
    ...of('phase', 'phase'),
    ...of('verdict', 'verdict'),
    ...of('environment', 'scope', 'environment'),
    ...(isAboutDelivery(at(statement, 'predicateType')) ? aboutDelivery(statement) : {}),
    ...of('actor', 'requester', 'id'),
    ...(subject === undefined ? {} : { subject }),
    rules: failedRules(predicate),
  };
}

function aboutDelivery(statement: unknown): Pick<Summary, 'environment' | 'outcome'> {
  const [environment, outcome] = [environmentsIn(statement).join(' '), describeDeliveryStatement(statement)];
  return { ...(environment === '' ? {} : { environment }), ...(outcome === undefined ? {} : { outcome }) };
}

function failedRules(predicate: unknown): readonly string[] {
  const findings = [...listAt(predicate, 'findings'), ...listAt(predicate, 'omittedFindings')];
  const failed = findings.filter((finding) => {
    const result = at(finding, 'result');
    return result === 'fail' || result === 'error';
  });
  return [...new Set(texts(failed.map((finding) => at(finding, 'rule'))))].sort();
}

/**
 * The search terms of a record, derived only from its payload:
 *
 * - `id`, `type`, `phase`, `verdict`
 * - `environment`, and each `folder/*` above it
 * - `actor`: the requester, the actor behind it, and each person whose approval was counted
 * - `rule`: each rule with a finding of any result
 * - `artefact`: digests, object ids and image references
 * - `listed`: `apart` if the set is too large for its record. Its objects are then stored in a separate list, and are not terms
 * - `revokes`: the digest of the statement that the record revokes
 * - `approval`: the digest of the record that approves an admission or an applied set
 * - `set`: each set that an `applied/v1` or a `delivery-event/v1` is about
 * - `image`: each image that an `applied/v1` lists or has a run of
 * - `event`: `revoked` if a `delivery-event/v1` notes a revocation
 * - `retained`: `always` for both types, and for drift, comparisons and coverage gaps. Retention never removes them
 */
export function termsOf(payload: Uint8Array): RecordTerms {
  const statement = tryParseJsonBytes(payload);
  const predicate = at(statement, 'predicate');
  const { id, time, predicateType, phase, verdict, environment, actor } = summarise(statement);
  const milliseconds = Date.parse(time ?? '');
  const isDelivery = isAboutDelivery(predicateType);
  const environments = isDelivery ? environmentsIn(statement) : texts([environment]);
  const approvers = listAt(predicate, 'approvalRule', 'got').map((got) => at(got, 'person'));
  const persons = [
    actor,
    at(predicate, 'actor', 'id'),
    at(predicate, 'actor', 'person'),
    at(predicate, 'approver', 'id'),
    at(predicate, 'person'),
    ...approvers,
  ];
  return {
    time: Number.isNaN(milliseconds) ? undefined : milliseconds,
    terms: [
      ...named('id', [id]),
      ...named('type', [predicateType]),
      ...named('phase', [phase]),
      ...named('verdict', [verdict]),
      ...named(
        'environment',
        environments.flatMap((name) => [name, ...foldersOf(name)]),
      ),
      ...named('actor', persons),
      ...named('rule', rulesIn(predicate)),
      ...named('artefact', [...artefactsIn(statement), ...(isDelivery ? setsIn(statement) : [])]),
      ...(predicateType === LARGE_PREDICATE_TYPE ? [LISTED_APART] : []),
      ...named('revokes', [revokedBy(predicate)]),
      ...named('approval', [
        isDelivery ? at(predicate, 'record', 'sha256') : at(predicate, 'approval', 'sha256'),
      ]),
      ...(isDelivery ? [...named('set', setsIn(statement)), { name: 'retained', value: 'always' }] : []),
      ...(isDelivery
        ? [
            ...named('image', imagesIn(predicate)),
            ...named(
              'event',
              revokedIn(predicate).map(() => 'revoked'),
            ),
          ]
        : []),
    ],
  };
}

/** The term of a record whose objects are not among its terms. */
export const LISTED_APART: SearchTerm = { name: 'listed', value: 'apart' };

const named = (name: string, values: readonly unknown[]): readonly SearchTerm[] =>
  [...new Set(texts(values))].map((value) => ({ name, value }));

/** The patterns that find an environment: `production/eu/1` is found by `production/*` and by `production/eu/*`. */
function foldersOf(environment: string): readonly string[] {
  const parts = environment.split('/');
  return parts.slice(0, -1).map((_, index) => `${parts.slice(0, index + 1).join('/')}/*`);
}

const revokedBy = (predicate: unknown): unknown =>
  at(predicate, 'previous', 'relation') === 'revokes'
    ? at(predicate, 'previous', 'digest', 'sha256')
    : undefined;

const rulesIn = (predicate: unknown): readonly unknown[] =>
  [...listAt(predicate, 'findings'), ...listAt(predicate, 'omittedFindings')].map((finding) =>
    at(finding, 'rule'),
  );

/** The ids of the objects whose drift begins or ends with a statement. */
function driftedIn(statement: unknown): readonly string[] {
  const { began = [], ended = [] } = statedDrift(statement) ?? {};
  return [...began, ...ended].map(({ id }) => id);
}

function artefactsIn(statement: unknown): readonly unknown[] {
  const predicate = at(statement, 'predicate');
  const subjects = listAt(statement, 'subject');
  const objects = listAt(predicate, 'set', 'objects');
  const images = listAt(predicate, 'images');
  return [
    ...[...subjects, ...objects, ...images].map((one) => at(one, 'digest', 'sha256')),
    ...objects.map((object) => at(object, 'id')),
    ...listAt(predicate, 'set', 'deletes'),
    ...driftedIn(statement),
    ...images.map((image) => at(image, 'ref')),
  ];
}
