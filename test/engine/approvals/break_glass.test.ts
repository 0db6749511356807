// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import {
  activeBreakGlass,
  type BreakGlass,
  environmentDigest,
} from '../../../engine/approvals/break_glass.ts';
import { reviewsOf } from '../../../engine/approvals/reviews.ts';
import type { Predicates } from '../../../engine/approvals/statement.ts';
import type { Change } from '../../../engine/evaluate/change.ts';
import { openEvaluator } from '../../../engine/evaluate/index.ts';
import { changeOf, FACTS, limitPassed, policyOf, ruleAt } from '../evaluator.ts';
import { approved, gathered, NOW, PRODUCTION, signed } from './signing.ts';

const broken = (
  by: string,
  parts: Partial<Predicates['break-glass']> = {},
  digest = environmentDigest('production'),
) =>
  signed(
    by,
    'break-glass',
    { name: 'environment.txt', digest },
    {
      environment: 'production',
      incident: 'INC-9',
      time: '2026-11-24T11:00:00Z',
      until: '2026-11-24T13:00:00Z',
      ...parts,
    },
  );

describe('a break-glass', () => {
  it('is valid from its start until its end', async () => {
    const file = await broken('alice');
    const { breakGlass } = gathered([file]).standing;
    expect(breakGlass).toEqual([
      {
        id: file.id,
        environment: 'production',
        incident: 'INC-9',
        people: ['alice'],
        from: '2026-11-24T11:00:00Z',
        until: '2026-11-24T13:00:00.000Z',
      },
    ]);
    const at = (time: string, environment = 'production'): string | undefined =>
      activeBreakGlass(breakGlass, { environment, time: new Date(time) })?.incident;
    expect([at('2026-11-24T10:59:59Z'), at('2026-11-24T11:00:00Z'), at('2026-11-24T13:00:00Z')]).toEqual([
      undefined,
      'INC-9',
      undefined,
    ]);
    expect(at('2026-11-24T12:00:00Z', 'staging')).toBeUndefined();
  });

  it.each([
    ['by somebody who may not', broken('dave'), 'key "dave" is not trusted for environment "production"'],
    [
      'for too long',
      broken('alice', { until: '2026-11-24T15:00:01Z' }),
      'it lasts 4.000277777777778 hours, but must last more than 0 and at most 4',
    ],
    [
      'that ends before it begins',
      broken('alice', { until: '2026-11-24T10:00:00Z' }),
      'it lasts -1 hours, but must last more than 0 and at most 4',
    ],
    [
      'about something else',
      broken('alice', {}, 'c'.repeat(64)),
      'its subject does not match its environment',
    ],
  ] as const)('%s does not count', async (_, file, reason) => {
    const { standing, notes } = gathered([await file]);
    expect(standing.breakGlass).toEqual([]);
    expect(notes[0]).toContain(`does not count: ${reason}`);
  });

  it('is not valid if the Project allows nobody to use it, or after it was revoked', async () => {
    const file = await broken('alice');
    const revocation = await signed(
      'bob',
      'revocation',
      { name: 'break-glass', digest: file.id },
      {
        environment: 'production',
        statementType: 'https://countersign.dev/attestation/break-glass/v1',
        reason: 'a mistake',
        time: '2026-11-24T11:30:00Z',
      },
    );
    expect(gathered([file, revocation]).standing.breakGlass).toEqual([]);
  });

  it('requires the quorum of its environment, for the same incident and at the same time', async () => {
    const environment = { breakGlass: { from: ['alice', 'bob', 'carol'], quorum: 2 } };
    const glass = async (...files: ReturnType<typeof broken>[]): Promise<readonly BreakGlass[]> =>
      gathered(await Promise.all(files), { environment }).standing.breakGlass;
    const later = { time: '2026-11-24T11:30:00Z', until: '2026-11-24T12:30:00Z' };
    expect(await glass(broken('alice'))).toEqual([]);
    expect(await glass(broken('carol'), broken('carol-token', later))).toEqual([]);
    expect(await glass(broken('alice'), broken('bob', { ...later, incident: 'INC-10' }))).toEqual([]);
    expect(await glass(broken('alice', { until: '2026-11-24T11:29:00Z' }), broken('bob', later))).toEqual([]);
    expect(await glass(broken('alice', { users: ['ann'] }), broken('bob', later))).toEqual([]);
    expect(
      await glass(
        broken('alice', { users: ['ann', 'ben'] }),
        broken('bob', { ...later, users: ['ben', 'ann'] }),
      ),
    ).toMatchObject([{ users: ['ann', 'ben'] }]);
    expect(await glass(broken('alice'), broken('bob', later))).toMatchObject([
      { people: ['alice', 'bob'], from: '2026-11-24T11:30:00Z', until: '2026-11-24T12:30:00.000Z' },
    ]);
  });
});

describe('the review of a break-glass', () => {
  it('is open again after the reviewer revoked it', async () => {
    const file = await broken('alice');
    const review = await approved('bob', { role: 'review' }, file.id);
    const revocation = await signed(
      'bob',
      'revocation',
      { name: 'approval', digest: review.id },
      {
        environment: 'production',
        statementType: 'https://countersign.dev/attestation/approval/v1',
        reason: 'not looked at',
        time: '2026-11-24T11:45:00Z',
      },
    );
    const states = (...files: (typeof file)[]): readonly string[] =>
      reviewsOf(gathered(files).signed, PRODUCTION, NOW).map(({ state }) => state);
    expect(states(file)).toEqual(['open']);
    expect(states(file, review)).toEqual(['reviewed']);
    expect(states(file, review, revocation)).toEqual(['open']);
  });
});

describe('an evaluation during a break-glass', () => {
  const DEPLOYMENT = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web', namespace: 'shop' },
  };
  const change = changeOf(DEPLOYMENT);
  const bench = async () => ({
    policies: [policyOf('main', [ruleAt('pod.privileged', '/spec', () => true)])],
    enforcement: {},
    environment: { name: 'production', tier: 'production' },
    standing: gathered([await broken('alice')]).standing,
  });

  it('allows a change that would be denied, and names the statement', async () => {
    const { decision } = openEvaluator(await bench()).review(change, FACTS);
    const { verdict, basis, findings } = decision;
    expect({ verdict, basis, results: findings.map(({ result }) => result) }).toEqual({
      verdict: 'allow',
      basis: 'break-glass',
      results: ['warn'],
    });
    expect(findings[0]?.waiver).toMatch(/^[0-9a-f]{64}$/);
  });

  it('allows only the named users, and the controllers that make their pods', async () => {
    const standing = gathered([await broken('alice', { users: ['ann'] })]).standing;
    const evaluator = openEvaluator({ ...(await bench()), standing });
    const verdictOf = (more: Partial<Change>): string =>
      evaluator.review({ ...change, ...more }, FACTS).decision.verdict;
    const by = (username: string) =>
      ({ phase: 'admission', requester: { username, uid: 'u', isAuthenticated: false } }) as const;
    const checkedBy = (id: string, trust: 'verified' | 'asserted') =>
      verdictOf({ phase: 'check', asked: { requester: { id, trust, how: 'key' }, authors: [] } });
    const derived = (kind: 'controller' | 'operator', result: 'skip' | 'fail') =>
      verdictOf({
        ...by('maker'),
        operation: 'CREATE',
        delivery: {
          findings: [{ rule: 'delivery.derived', result, message: '', severity: 'low', controls: [] }],
          actor: { class: kind, id: 'maker', trust: 'asserted' },
        },
      });
    expect({
      admitted: [verdictOf(by('ann')), verdictOf(by('alice')), verdictOf({ phase: 'audit' })],
      checked: [checkedBy('ann', 'verified'), checkedBy('ann', 'asserted'), checkedBy('ben', 'verified')],
      derived: [derived('controller', 'skip'), derived('controller', 'fail'), derived('operator', 'skip')],
    }).toEqual({
      admitted: ['allow', 'deny', 'deny'],
      checked: ['allow', 'deny', 'deny'],
      derived: ['allow', 'deny', 'deny'],
    });
  });

  it('still denies objects of another environment', async () => {
    const made = await bench();
    const environment = { ...made.environment, namespaces: ['till'] };
    const { decision } = openEvaluator({ ...made, environment }).review({ ...change, phase: 'check' }, FACTS);
    const results = decision.findings.map(({ rule, result }) => [rule, result]);
    expect(decision.verdict).toBe('deny');
    expect(results).toContainEqual(['environment.namespace', 'fail']);
    expect(results).toContainEqual(['pod.privileged', 'warn']);
  });

  it('limits the first deployment to the end of the break-glass', async () => {
    const made = await bench();
    const startBy = (within: number): string | undefined => {
      const environment = { ...made.environment, startWithin: within };
      return openEvaluator({ ...made, environment }).review({ ...change, phase: 'check' }, FACTS).startBy;
    };
    expect(startBy(600)).toBe(new Date(FACTS.time.getTime() + 600_000).toISOString());
    expect(startBy(8 * 3600)).toBe('2026-11-24T13:00:00.000Z');
  });

  it('denies again after the end, without loading the statements again', async () => {
    const time = new Date('2026-11-24T13:00:00Z');
    const { decision } = openEvaluator(await bench()).review(change, { ...FACTS, time });
    expect([decision.verdict, decision.basis]).toEqual(['deny', undefined]);
    expect(NOW.getTime()).toBeLessThan(time.getTime());
  });

  it('denies if a restricting statement does not verify', async () => {
    const made = await bench();
    const standing = { ...made.standing, unverified: ['"revocation.json" does not count: no'] };
    const { decision } = openEvaluator({ ...made, standing }).review(change, FACTS);
    expect([decision.verdict, decision.basis]).toEqual(['deny', undefined]);
  });

  it('is still an error if a rule could not be evaluated', async () => {
    const policy = policyOf('main', [{ code: 'pod.privileged', says: limitPassed }]);
    const { decision } = openEvaluator({ ...(await bench()), policies: [policy] }).review(change, FACTS);
    expect([decision.verdict, decision.basis]).toEqual(['error', undefined]);
  });
});
