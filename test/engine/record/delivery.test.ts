// SPDX-License-Identifier: Apache-2.0
// Reading and proving the statements that a webhook writes besides its decisions.
import { afterAll, describe, expect, it } from '@jest/globals';
import { readSigner, signStatement } from '../../../attest/index.ts';
import type { JsonValue } from '../../../engine/manifest/index.ts';
import { DELIVERY_TYPES, revokedIn } from '../../../engine/record/delivery.ts';
import { type Gap, gapStatement, joinGaps } from '../../../engine/record/gap.ts';
import { describeDeliveryStatement } from '../../../engine/record/outcome.ts';
import { proveDelivery } from '../../../engine/record/prove_delivery.ts';
import { summarizeStatement, termsOf } from '../../../engine/record/summary.ts';
import { trustOf } from '../../../project/people/standing.ts';
import { keyOf, NOW, openApprover, pairOf } from '../delivery/bundle/approved.ts';

const SET = 'a'.repeat(64);
const time = (minute: number): string => `2026-11-24T11:${minute}:00.000Z`;
const GAP: Gap = {
  time: time(50),
  cause: 'missing',
  from: time(10),
  environments: ['production'],
  configuration: 'c',
};

const statementOf = (type: keyof typeof DELIVERY_TYPES, predicate: object) => ({
  _type: 'https://in-toto.io/Statement/v1',
  subject: [{ name: 'set.txt', digest: { sha256: SET } }],
  predicateType: DELIVERY_TYPES[type],
  predicate,
});
const APPLIED = statementOf('applied', {
  environment: 'production',
  time: time(20),
  status: 'complete',
  completeAt: time(20),
});
const SCOPE = { environment: 'production', cluster: {}, time: time(20) };
const BEGUN = {
  id: '/ConfigMap/shop/a',
  kind: 'changed',
  since: time(10),
  paths: [],
  by: { user: 'bob', under: 'on-call' },
};
const DRIFT = statementOf('drift', {
  ...SCOPE,
  began: [BEGUN],
  ended: [{ id: '/Service/shop/b', since: time(10) }],
});
const comparison = (result: string, counts: object, more: object = {}) =>
  statementOf('comparison', {
    ...SCOPE,
    result,
    drift: [],
    unreadable: [],
    counts: { objects: 2, drift: 0, unreadable: 0, secrets: 0, ...counts },
    ...more,
  });

describe('the outcome of a delivery statement', () => {
  const events = [{ kind: 'started', how: 'applied', set: SET }, { kind: 'seen' }, { kind: 'seen' }, {}];

  it.each([
    [APPLIED, 'complete'],
    [
      statementOf('applied', { status: 'complete', counts: { unseen: 1 } }),
      'complete, not confirmed (1 unseen)',
    ],
    [statementOf('applied', { status: 'admitted' }), 'admitted, not confirmed'],
    [
      statementOf('applied', {
        status: 'complete',
        completeAt: time(10),
        readyAt: time(20),
        counts: { unseen: 1, unconfirmed: 1 },
      }),
      'complete and ready (1 unconfirmed)',
    ],
    [DRIFT, 'began: /ConfigMap/shop/a (changed); ended: /Service/shop/b'],
    [statementOf('drift', { ...SCOPE, began: [], ended: [] }), undefined],
    [statementOf('drift', { ...SCOPE, began: [{ ...BEGUN, paths: [1] }], ended: [] }), undefined],
    [comparison('same', { secrets: 1 }), 'nothing differed among 2 objects (1 Secret not read)'],
    [
      comparison('differs', { drift: 1 }, { gap: { from: time(10), to: time(20) } }),
      `1 object differed, after the gap between ${time(10)} and ${time(20)}`,
    ],
    [comparison('unknown', { unreadable: 2 }), 'unknown: 2 resources could not be read'],
    [comparison('unknown', {}), 'unknown: the search for further kinds failed'],
    [
      comparison('differs', { drift: 1, uncompared: 2 }),
      '1 object differed, and 2 approved objects could not be compared with a change bundle',
    ],
    [comparison('fine', {}), undefined],
    [
      statementOf('applied', { status: 'partial', counts: { missing: 2, extra: 0 }, cluster: { uid: 'u' } }),
      'partial (2 missing), in cluster "u"',
    ],
    [
      statementOf('delivery-event', { events, cluster: { name: 'eu-1' } }),
      'started (applied), seen, in cluster "eu-1"',
    ],
    [statementOf('delivery-event', { snapshot: {} }), 'a snapshot of the sets in force'],
    [statementOf('coverage-gap', GAP), `the webhook configuration was missing since ${time(10)}`],
    [
      statementOf('coverage-gap', {
        time: time(50),
        cause: 'records-lost',
        from: time(10),
        to: time(20),
        records: 3,
        cluster: 'eu-1',
      }),
      `records of derived admissions were lost (3) between ${time(10)} and ${time(20)}, in cluster "eu-1"`,
    ],
    [statementOf('applied', {}), undefined],
    [statementOf('delivery-event', {}), undefined],
    [statementOf('coverage-gap', {}), undefined],
    [{ predicateType: 'other' }, undefined],
  ])('is described in a few words (%#)', (statement, outcome) => {
    expect(describeDeliveryStatement(statement)).toBe(outcome);
  });

  it('is found by its environment, its set and its record, and is always retained', () => {
    const statement = statementOf('applied', { environment: 'production', record: { sha256: 'b' } });
    expect(
      termsOf(Buffer.from(JSON.stringify(statement))).terms.map(({ name, value }) => `${name} ${value}`),
    ).toEqual([
      ...[`type ${DELIVERY_TYPES.applied}`, 'environment production', `artefact ${SET}`],
      ...['approval b', `set ${SET}`, 'retained always'],
    ]);
  });

  it('is found by the objects whose drift it states', () => {
    const { terms } = termsOf(Buffer.from(JSON.stringify(DRIFT)));
    expect(terms.filter(({ name }) => name === 'artefact').map(({ value }) => value)).toEqual([
      SET,
      '/ConfigMap/shop/a',
      '/Service/shop/b',
    ]);
  });

  it('is in its summary, with its environment', () => {
    const summaries = [APPLIED, statementOf('applied', {})].map((one) =>
      summarizeStatement(Buffer.from(JSON.stringify(one))),
    );
    expect(summaries.map(({ environment, outcome }) => [environment, outcome])).toEqual([
      ['production', 'complete'],
      [undefined, undefined],
    ]);
  });
});

describe('the proof of a delivery statement', () => {
  const { ledger, project, close } = openApprover();
  afterAll(close);

  /** The checks that fail. */
  async function faultsOf(
    text: string,
    environments: JsonValue = ['*'],
    wanted: { environment?: string } = {},
    key = 'ci',
  ) {
    const signer = readSigner(pairOf(key).privateKeyPem);
    const bundle = await ledger.append(await signStatement(Buffer.from(text), signer), signer);
    const trust = trustOf({ ...project, trust: { ...project.trust, keys: [keyOf('ci', { environments })] } });
    const checks = proveDelivery(Buffer.from(JSON.stringify(bundle)), trust, { at: NOW, ...wanted });
    return checks.filter(({ holds }) => !holds).map(({ name }) => name);
  }
  const applied = JSON.stringify(APPLIED);

  it('succeeds for a key that is trusted in its environment', async () => {
    const events = JSON.stringify(
      statementOf('delivery-event', { environment: 'production', events: [{ kind: 'seen' }] }),
    );
    for (const text of [applied, events, gapStatement(GAP)])
      expect(await faultsOf(text, ['production'], { environment: 'production' })).toEqual([]);
  });

  it('fails for another key, a key of another environment, and another environment than the expected one', async () => {
    expect(await faultsOf(applied, ['*'], {}, 'bob')).toEqual(['signature and ledger']);
    expect(await faultsOf(applied, ['staging'])).toEqual(['environment']);
    expect(await faultsOf(applied, ['*'], { environment: 'staging' })).toEqual(['environment']);
  });

  it('fails for a statement without an environment or a status', async () => {
    expect(await faultsOf(JSON.stringify(statementOf('applied', {})), ['production'])).toEqual([
      'environment',
      'applied',
    ]);
  });
});

describe('the statements of several replicas about gaps', () => {
  const joined = (...gaps: Partial<Gap>[]) =>
    joinGaps(gaps.map((gap, index) => ({ gap: { ...GAP, ...gap }, sources: [index] }))).map(
      ({ gap, sources }) => [...[gap.cause, gap.from, gap.to, gap.environments], sources],
    );

  it('are one gap if their times overlap, with the worst cause and the whole time', () => {
    const first = { cause: 'altered', to: time(20) } as const;
    const second = { from: time(15), to: time(25), environments: ['staging'] };
    expect(joined({ cause: 'off' }, first, second)).toEqual([
      ['missing', time(10), time(25), ['production', 'staging'], [1, 2, 0]],
    ]);
  });

  it('stay apart if one has ended before the other, or if they are about lost records', () => {
    const { configuration: _name, ...lost } = GAP;
    expect(joined({ from: time(30), to: time(35) }, { to: time(20) })).toHaveLength(2);
    expect(joinGaps([lost, lost].map((gap) => ({ gap, sources: [] })))).toHaveLength(2);
  });

  it('are one open gap while none has an end', () => {
    expect(joined({}, { from: time(15) })).toEqual([
      ['missing', time(10), undefined, ['production'], [0, 1]],
    ]);
  });
});

describe('the revoked records of a delivery event', () => {
  it('are those that its events name, unless it is a snapshot', () => {
    const events = [
      { kind: 'revoked', record: SET },
      { kind: 'revoked' },
      { kind: 'confirmed', record: 'b' },
    ];
    expect([revokedIn({ events }), revokedIn({ events, snapshot: {} })]).toEqual([[SET], []]);
  });
});
