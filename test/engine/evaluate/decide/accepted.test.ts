// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import {
  type AcceptedFinding,
  endOfAcceptance,
  renewed,
  withAccepted,
} from '../../../../engine/evaluate/decide/accepted.ts';
import { decide } from '../../../../engine/evaluate/decide/decision.ts';
import type { Finding } from '../../../../engine/evaluate/decide/finding.ts';
import type { Document, JsonObject } from '../../../../engine/manifest/index.ts';
import { documentOf } from '../../evaluator.ts';

const WEB = { apiVersion: 'apps/v1', kind: 'Deployment', namespace: 'shop', name: 'web' };
const TODAY = '2026-11-24';
const FRAME = { time: new Date('2026-11-24T12:00:00Z'), criticalDays: 7 };

const finding = (over: Partial<Finding> = {}): Finding => ({
  rule: 'pod.privileged',
  result: 'fail',
  message: 'it is privileged',
  severity: 'high',
  controls: [],
  object: WEB,
  path: '/spec/a',
  ...over,
});
const web = (spec: JsonObject, name = 'web') =>
  documentOf({ ...WEB, metadata: { namespace: 'shop', name }, spec });
const admissionResultOf = (
  findings: readonly Finding[],
  documents: readonly Document[] = [web({ a: true })],
) => ({
  documents,
  sources: [],
  pathOf: String,
  isUnchecked: (_source: string) => false,
  decision: decide({
    id: '0',
    phase: 'check',
    operations: ['CREATE'],
    enforced: true,
    findings,
    passed: { 'pod.privileged': 0 },
    evaluated: { objects: 1, rules: 1 },
    policies: [],
    inputDigest: '',
    setDigest: '',
    contextDigest: '',
    time: '2026-11-24T12:00:00.000Z',
  }),
});
type Evaluated = ReturnType<typeof admissionResultOf>;

/** The entries that accept everything in a Decision. */
const entriesOf = (evaluated: Evaluated, today = TODAY): readonly AcceptedFinding[] =>
  renewed(evaluated, [], { today, mayGrow: true, isWhole: true }).entries;
const verdict = (evaluated: Evaluated, entries: readonly AcceptedFinding[]): string =>
  withAccepted(evaluated, entries, FRAME).decision.verdict;

const BEFORE = admissionResultOf([finding()]);
const ENTRIES = entriesOf(BEFORE);

describe('a check with accepted findings', () => {
  it('warns about them with their date, and blocks new findings', () => {
    const evaluated = admissionResultOf([finding(), finding({ path: '/spec/b' })]);
    const { decision, fixed, ended } = withAccepted(evaluated, ENTRIES, FRAME);
    expect({ decision, fixed, ended }).toEqual({
      decision: {
        ...evaluated.decision,
        findings: [
          finding({ result: 'warn', inherited: true, accepted: TODAY }),
          finding({ path: '/spec/b' }),
        ],
      },
      fixed: [],
      ended: [],
    });
    expect(verdict(BEFORE, ENTRIES)).toBe('allow');
  });

  it.each(['default', ''])(
    'accepts an old entry that has an object of a release in the namespace "%s"',
    (namespace) => {
      const old = ENTRIES.map((entry) => ({ ...entry, object: `apps/Deployment/${namespace}/web` }));
      const released = admissionResultOf([finding()], [{ ...web({ a: true }), destination: 'shop' }]);
      expect([verdict(released, old), verdict(BEFORE, old)]).toEqual(['allow', 'deny']);
    },
  );

  it.each([
    ['rule', { rule: 'pod.other' }],
    ['object', { object: { ...WEB, namespace: 'pay' } }],
    ['path', { path: '/spec/c' }],
    ['message', { message: 'it mounts "/srv"' }],
    ['result', { result: 'error' as const }],
  ])('does not accept a finding with another %s', (_, over) => {
    expect(verdict(admissionResultOf([finding(over)]), ENTRIES)).not.toBe('allow');
  });

  it.each([
    ['another value at the path', [web({ a: '/' })], 'deny'],
    ['no value at the path', [web({})], 'deny'],
    ['another value elsewhere', [web({ a: true, b: 1 })], 'allow'],
    ['the object twice, once with another value', [web({ a: true }), web({ a: 1 })], 'deny'],
  ])('compares the object: %s', (_, documents, expected) => {
    expect(verdict(admissionResultOf([finding()], documents), ENTRIES)).toBe(expected);
  });

  it('accepts each value of an object that several files have', () => {
    const twice = admissionResultOf([finding()], [web({ a: true }), web({ a: 1 }), web({}), web({ a: {} })]);
    const entries = entriesOf(twice);
    expect(entries.map(({ value }) => value?.slice(0, 8)).sort()).toEqual([
      'absent',
      'sha256:6',
      'sha256:b',
      undefined,
    ]);
    expect(verdict(twice, entries)).toBe('allow');
  });

  it('accepts findings without a path, and findings about documents that are not Kubernetes objects', () => {
    const { path: _none, ...bare } = finding();
    const own = { apiVersion: '', kind: '', name: 'package.json#0' };
    const evaluated = admissionResultOf([bare, finding({ object: own })], [web({}), documentOf({ a: 1 })]);
    expect(verdict(evaluated, entriesOf(evaluated))).toBe('allow');
  });

  it('never accepts findings about environments, approvals and locks', () => {
    const evaluated = admissionResultOf([finding({ rule: 'environment.namespace' })]);
    expect(entriesOf(evaluated)).toEqual([]);
    const forged = ENTRIES.map((entry) => ({ ...entry, rule: 'environment.namespace' }));
    expect(verdict(evaluated, forged)).toBe('deny');
  });

  it('never accepts a role that cannot be compared', () => {
    const object = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', name: 'all' };
    const role = documentOf({ ...object, metadata: { name: 'all' } });
    const json = Buffer.from(Buffer.from(role.json).toString().replace('}}', '},"a":1e999}'));
    expect(entriesOf(admissionResultOf([finding({ object })], [role]))).toHaveLength(1);
    expect(entriesOf(admissionResultOf([finding({ object })], [{ ...role, json }]))).toEqual([]);
  });

  it('stores no digest of secret values', () => {
    const object = { apiVersion: 'v1', kind: 'Secret', namespace: 'shop', name: 'db' };
    const secret = (password: string) =>
      documentOf({ ...object, metadata: { namespace: 'shop', name: 'db' }, stringData: { password } });
    const weak = finding({ object, path: '/stringData/password' });
    const entries = entriesOf(admissionResultOf([weak], [secret('a')]));
    expect(entries).toEqual([
      {
        rule: 'pod.privileged',
        object: '/Secret/shop/db',
        source: 'admission',
        path: '/stringData/password',
        message: 'it is privileged',
        accepted: TODAY,
      },
    ]);
  });

  it('accepts critical findings only for a few days', () => {
    const evaluated = admissionResultOf([finding({ severity: 'critical' })]);
    expect(verdict(evaluated, entriesOf(evaluated, '2026-11-18'))).toBe('allow');
    const late = withAccepted(evaluated, entriesOf(evaluated, '2026-11-17'), FRAME);
    expect(late).toEqual({
      decision: evaluated.decision,
      fixed: [],
      ended: evaluated.decision.findings,
      wide: [],
    });
    expect(endOfAcceptance('2026-11-17', 7)).toEqual(new Date('2026-11-24T00:00:00Z'));
  });

  it('leaves a finding unchanged if --against already made it a warning, whatever its age', () => {
    const old = finding({ severity: 'critical', result: 'warn', inherited: true });
    const evaluated = admissionResultOf([old]);
    expect(withAccepted(evaluated, entriesOf(evaluated, '2026-01-01'), FRAME)).toEqual({
      decision: evaluated.decision,
      fixed: [],
      ended: [],
      wide: [],
    });
  });

  it('names entries that are fixed, but not those that were not checked', () => {
    const fixedIn = (evaluated: Evaluated, over: Partial<AcceptedFinding> = {}) =>
      withAccepted(
        evaluated,
        ENTRIES.map((entry) => ({ ...entry, ...over })),
        FRAME,
      ).fixed.length;
    expect(fixedIn(admissionResultOf([]))).toBe(1);
    expect(fixedIn(admissionResultOf([]), { rule: 'schema.unknown-field' })).toBe(1);
    expect(fixedIn(admissionResultOf([]), { rule: 'team.not-loaded' })).toBe(0);
    expect(fixedIn(admissionResultOf([], [web({}, 'other')]))).toBe(0);
  });
});

describe('accepting findings again', () => {
  const LATER = { today: '2026-12-01', mayGrow: false, isWhole: false };
  const [old] = ENTRIES;
  const more = admissionResultOf([finding(), finding({ path: '/spec/b' }), finding({ rule: 'a.b' })]);

  it('adds no new findings, unless the list is allowed to grow', () => {
    const { entries, added, removed, left } = renewed(more, ENTRIES, LATER);
    expect({ entries, added, removed }).toEqual({ entries: ENTRIES, added: [], removed: [] });
    expect(left.map(({ rule, path }) => `${rule} ${path}`)).toEqual([
      'a.b /spec/a',
      'pod.privileged /spec/b',
    ]);
  });

  it('keeps the date of old entries, and orders all by rule', () => {
    const grown = renewed(more, ENTRIES, { ...LATER, mayGrow: true });
    expect(grown.left).toEqual([]);
    expect(grown.entries.map(({ rule, path, accepted }) => `${rule} ${path} ${accepted}`)).toEqual([
      'a.b /spec/a 2026-12-01',
      'pod.privileged /spec/a 2026-11-24',
      'pod.privileged /spec/b 2026-12-01',
    ]);
  });

  it('removes fixed findings, and removes missing objects only if all objects were checked', () => {
    expect(renewed(admissionResultOf([]), ENTRIES, LATER)).toMatchObject({ entries: [], removed: [old] });
    const other = admissionResultOf([], [web({}, 'other')]);
    expect(renewed(other, ENTRIES, LATER)).toMatchObject({ entries: [old], removed: [] });
    expect(renewed(other, ENTRIES, { ...LATER, isWhole: true })).toMatchObject({ removed: [old] });
  });

  it('orders findings of one object by path, then by message', () => {
    const { path: _none, ...bare } = finding();
    const evaluated = admissionResultOf([
      finding({ message: 'b' }),
      finding({ message: 'a' }),
      bare,
      finding({ object: { ...WEB, name: 'a' } }),
    ]);
    expect(entriesOf(evaluated).map(({ object, path, message }) => `${object} ${path} ${message}`)).toEqual([
      'apps/Deployment/shop/a /spec/a it is privileged',
      'apps/Deployment/shop/web /spec/a a',
      'apps/Deployment/shop/web /spec/a b',
      'apps/Deployment/shop/web undefined it is privileged',
    ]);
  });
});
