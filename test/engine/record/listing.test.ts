// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { EngineError } from '../../../engine/error.ts';
import {
  LARGE_PREDICATE_TYPE,
  listingOf,
  objectsOf,
  readListing,
  writeListing,
} from '../../../engine/record/listing.ts';
import {
  DECISION_PREDICATE_TYPE,
  decisionFaults,
  decisionTypeOf,
  isDecisionType,
  readDecision,
} from '../../../engine/record/predicate.ts';
import { relationsOf } from '../../../engine/record/relations.ts';
import { expectThrown, thrownBy } from '../../expect.ts';
import { hex, LISTING, largeStatementWith, predicateWith, statementWith } from './fixture.ts';

const LISTED = {
  objects: [{ id: '/Pod/shop/a  b', digest: { sha256: hex('7') } }],
  deletes: ['/Pod/shop/old'],
};
const TEXT = writeListing(LISTED);
const SET = { digest: { sha256: hash('sha256', TEXT) }, counts: { objects: 1, deletes: 1 } };

describe('the listing of a set', () => {
  it('is read back as it was written, and any other text is refused', () => {
    expect(readListing(TEXT)).toEqual(LISTED);
    expect(readListing('')).toEqual({ objects: [], deletes: [] });
    for (const text of [TEXT.slice(0, -1), `x${TEXT}`, `${TEXT}\n`, `${hex('7')}  \n`])
      expect(readListing(text)).toBeUndefined();
  });

  it('begins with its heading in version 2', () => {
    const heading = { application: 'web', revision: 'v 1' };
    expect(writeListing({ ...LISTED, heading })).toBe(`version  2\napplication  web\nrevision  v 1\n${TEXT}`);
    for (const one of [heading, {}, { revision: '1' }])
      expect(readListing(writeListing({ ...LISTED, heading: one }))).toEqual({ ...LISTED, heading: one });
    for (const text of [`version  3\n${TEXT}`, `application  web\n${TEXT}`, `${TEXT}version  2\n`])
      expect(readListing(text)).toBeUndefined();
    expect(() => objectsOf({ ...SET, heading }, () => TEXT)).toThrow(
      'the listing does not have the heading that the record states',
    );
  });

  it('has the application and the revision of its record in version 2', () => {
    const { set, scope } = readDecision(statementWith());
    const read = (heading: object, more: object = {}) => {
      const digest = {
        sha256: hash('sha256', writeListing({ ...objectsOf(set, () => undefined), heading })),
      };
      return readDecision(statementWith({ set: { ...set, digest, heading }, ...more })).set.heading;
    };
    const stated = {
      scope: { ...scope, application: 'web' },
      change: { system: 'revision', id: '1', trust: 'asserted' },
    };
    expect([read({}), read({ application: 'web', revision: '1' }, stated)]).toEqual([
      {},
      { application: 'web', revision: '1' },
    ]);
    for (const heading of [{ application: 'web' }, { revision: '1' }])
      expect(() => read(heading, stated)).toThrow(
        'the application or the revision of the record is not that of its set',
      );
  });

  it('has the objects of a large set', () => {
    expect(objectsOf(SET, () => TEXT)).toEqual(LISTED);
    expect(listingOf(SET, () => TEXT)).toBe(TEXT);
  });

  it('is built from the record of a small set, without a lookup', () => {
    expect(listingOf(readDecision(statementWith()).set, () => undefined)).toBe(LISTING);
  });

  it.each([
    ['a missing listing', SET, undefined],
    ['another listing', SET, TEXT.toUpperCase()],
    ['other counts', { ...SET, counts: { objects: 2, deletes: 0 } }, TEXT],
  ])('is an error for %s, never an empty list', (_, set, text) => {
    const error = thrownBy(() => objectsOf(set, () => text));
    expect(error).toBeInstanceOf(EngineError);
    expect(error).toMatchObject({ code: 'RECORD_LIST' });
  });
});

describe('the predicate of a large set', () => {
  const large = { ...predicateWith(), set: SET };

  it('is valid only for its own type, as is the predicate of a small set', () => {
    expect(decisionFaults(large, LARGE_PREDICATE_TYPE)).toEqual([]);
    expect(decisionFaults(large)).toContainEqual({
      pointer: '/set',
      message: "must have required property 'objects'",
    });
    expect(decisionFaults(predicateWith(), LARGE_PREDICATE_TYPE)).toContainEqual({
      pointer: '/set',
      message: "must have required property 'counts'",
    });
    expect(decisionFaults({ ...large, other: 1 }, LARGE_PREDICATE_TYPE)).toEqual([
      { pointer: '/other', message: 'unknown key "other"' },
    ]);
  });

  it('is refused with the version that it does not match', () => {
    const message =
      'the predicate does not match version 2 of the decision record: "/risk" unknown key "risk"';
    const read = (): unknown => readDecision(largeStatementWith({ risk: 'low' }));
    expectThrown(read, EngineError, 'RECORD_SHAPE', message);
  });

  it('has the type that its statement had', () => {
    expect([statementWith(), largeStatementWith()].map((one) => decisionTypeOf(readDecision(one)))).toEqual([
      DECISION_PREDICATE_TYPE,
      LARGE_PREDICATE_TYPE,
    ]);
    const types = [DECISION_PREDICATE_TYPE, LARGE_PREDICATE_TYPE, `${LARGE_PREDICATE_TYPE}0`, undefined];
    expect(types.map(isDecisionType)).toEqual([true, true, false, false]);
  });
});

describe('the relations of a record', () => {
  const fields = {
    approval: { sha256: hex('1') },
    actor: { class: 'operator', id: 'hpa', owner: 'apps/Deployment/shop/web', trust: 'verified' },
    previous: { digest: { sha256: hex('2') }, relation: 'rollback-to' },
    coverageGap: { from: '2026-11-24T10:00:00Z', to: '2026-11-24T11:00:00Z' },
  };

  it('are fields of its format, and are described for its reader', () => {
    expect(relationsOf(readDecision(statementWith(fields)))).toEqual([
      ['approval', `allowed by record sha256:${hex('1')}`],
      ['actor', 'operator "hpa" (verified), for "apps/Deployment/shop/web"'],
      ['previous', `returns to the set of record sha256:${hex('2')}`],
      ['coverage', 'the webhook did not answer from 2026-11-24T10:00:00Z to 2026-11-24T11:00:00Z'],
    ]);
    expect(relationsOf(readDecision(statementWith()))).toEqual([]);
  });

  it('name only the actor if it has no owner', () => {
    const actor = { class: 'deliverer', id: 'argo', trust: 'asserted' };
    expect(relationsOf(readDecision(statementWith({ actor })))).toEqual([
      ['actor', 'deliverer "argo" (asserted)'],
    ]);
  });

  it('name the person and the source behind an actor', () => {
    const source = { kind: 'Application', name: 'shop', trust: 'claimed' };
    const actor = { class: 'deliverer', id: 'a', trust: 'asserted', person: 'bob', source };
    expect(relationsOf(readDecision(statementWith({ actor })))).toEqual([
      ['actor', 'deliverer "a" (asserted), as "bob", from Application "shop" (claimed)'],
    ]);
  });
});
