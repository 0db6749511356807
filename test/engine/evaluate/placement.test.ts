// SPDX-License-Identifier: Apache-2.0
// Environments whose namespaces are patterns, or come from the cluster.
import { describe, expect, it } from '@jest/globals';
import type { Project } from '../../../engine/config/project.ts';
import { openProjectEvaluator } from '../../../engine/evaluate/evaluator.ts';
import {
  type Change,
  type EnvironmentRules,
  type EvaluatedEnvironment,
  openEvaluator,
} from '../../../engine/evaluate/index.ts';
import { documentOf, policyOf } from './stubs.ts';

const FACTS = { time: new Date('2026-11-24T12:00:00Z'), id: '019ab500-0000-7000-8000-000000000001' };
const rules: EnvironmentRules = {
  policies: [policyOf('conftest', { 'main.deny': () => [] })],
  enforcement: {},
};
const changeIn = (namespace: string, more: Partial<Change> = {}): Change => ({
  phase: 'admission',
  operation: 'CREATE',
  documents: [documentOf({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a', namespace } })],
  sources: [],
  namespace,
  ...more,
});

describe('an object without a namespace that a set names', () => {
  it('belongs to the environment of the set, but cannot evade the rules of the clusterScoped one', () => {
    const environments = [
      { name: 'shop', tier: 'other' },
      { name: 'platform', tier: 'other', clusterScoped: true },
    ] as const;
    const strict = policyOf('conftest', { 'main.deny': (input) => (input['kind'] === 'Root' ? ['no'] : []) });
    const evaluator = openProjectEvaluator(
      { environments, unmapped: 'deny', policies: [], digest: '' },
      new Map([
        ['shop', { ...rules, environment: environments[0] }],
        ['platform', { ...rules, policies: [strict], environment: environments[1] }],
      ]),
    );
    const outcome = (kind: string) => {
      const documents = [documentOf({ apiVersion: 'shop.example/v1', kind, metadata: { name: 'a' } })];
      const delivery = { findings: [], placement: { environment: 'shop' } };
      const { decision } = evaluator.review(
        { phase: 'admission', operation: 'CREATE', documents, sources: [], delivery },
        FACTS,
      );
      return [decision.environment, decision.verdict];
    };
    expect([outcome('Pool'), outcome('Root')]).toEqual([
      ['shop', 'allow'],
      ['platform', 'deny'],
    ]);
  });
});

describe('a Project with a selector', () => {
  const project: Project = {
    environments: [
      {
        name: 'gold',
        tier: 'other',
        namespaces: ['bank'],
        namespaceSelector: { matchLabels: { tier: 'gold' } },
      },
    ],
    unmapped: 'allow',
    policies: [],
    digest: '',
  };
  const outcome = (change: Change, more: Partial<EnvironmentRules> = {}): readonly unknown[] => {
    const gold = { ...rules, environment: { name: 'gold', tier: 'other' }, ...more };
    const { decision } = openProjectEvaluator(project, new Map([['gold', gold]])).review(change, FACTS);
    return [decision.environment, ...decision.findings.map(({ rule, result }) => `${rule} ${result}`)];
  };

  it('evaluates a namespace by its name, or else as the cluster has placed it', () => {
    expect(outcome(changeIn('bank'))).toEqual(['gold']);
    expect(outcome(changeIn('shop', { placement: { environment: 'gold' } }))).toEqual(['gold']);
    expect(outcome(changeIn('shop', { placement: {} }))).toEqual([undefined, 'environment.unmapped skip']);
  });

  it.each([{}, { placement: { environment: 'removed' } }])(
    'never lets a namespace pass as unmapped with %j',
    (more) => {
      expect(() => outcome(changeIn('shop', more))).toThrow(
        'the environment of namespace "shop" is not known yet',
      );
    },
  );

  it('denies labels that leave the environment while any one rule denies', () => {
    const leaving = changeIn('shop', { placement: { environment: 'gold', isLeaving: true } });
    expect(outcome(leaving, { enforcement: { '*': 'audit', 'main.deny': 'deny' } })[1]).toBe(
      'environment.moved fail',
    );
  });

  it('denies labels that take a namespace out, unless the environment warns or the user is exempt', () => {
    const requester = { uid: 'a', username: 'alice', isAuthenticated: false };
    const leaving = changeIn('shop', { placement: { environment: 'gold', isLeaving: true }, requester });
    const exemptions = [
      { reason: 'moves teams', until: '2027-01-01', users: ['alice'], rules: ['environment.moved'] },
    ];
    expect(
      [{}, { enforcement: { '*': 'warn' } } as const, { exemptions }].map(
        (more) => outcome(leaving, more)[1],
      ),
    ).toEqual(['environment.moved fail', 'environment.moved warn', 'environment.moved skip']);
  });
});

describe('a check for an environment', () => {
  it.each<[string, Partial<EvaluatedEnvironment>, string]>([
    ['team-a', { namespaces: ['team-*'], elsewhere: ['team-prod*'] }, 'allow'],
    ['team-prod', { namespaces: ['team-*'], elsewhere: ['team-prod*'] }, 'deny'],
    ['team-prod-1', { namespaces: ['team-*', 'team-prod-1'], elsewhere: ['team-prod*'] }, 'allow'],
    ['shop', { namespaces: ['team-*'] }, 'deny'],
    ['shop', { named: ['bank'], elsewhere: ['team-*'] }, 'allow'],
    ['team-a', { named: ['bank'], elsewhere: ['team-*'] }, 'deny'],
  ])('of an object in %s with %j gives %s', (namespace, limits, verdict) => {
    const evaluator = openEvaluator({ ...rules, environment: { name: 'a', tier: 'other', ...limits } });
    expect(evaluator.review(changeIn(namespace, { phase: 'check' }), FACTS).decision.verdict).toBe(verdict);
  });
});
