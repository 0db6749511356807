// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { EngineError } from '../../../engine/error.ts';
import type { Evaluation } from '../../../engine/evaluate/change.ts';
import type { Decision } from '../../../engine/evaluate/decide/decision.ts';
import type { Finding } from '../../../engine/evaluate/decide/finding.ts';
import { canonicalText } from '../../../engine/record/canonical.ts';
import { LARGE_PREDICATE_TYPE } from '../../../engine/record/listing.ts';
import { DECISION_PREDICATE_TYPE } from '../../../engine/record/predicate.ts';
import { refuseTooManyRules, statementOf, writeStatement } from '../../../engine/record/statement.ts';
import { expectThrown } from '../../expect.ts';

const ENGINE = { version: '0.1.0', opa: '1.22.2' };
const hex = (digit: string): string => digit.repeat(64);

const FINDING: Finding = {
  rule: 'pod.privileged',
  result: 'fail',
  message: 'container "hunter2" is privileged',
  severity: 'high',
  controls: ['pss:baseline'],
  remedy: 'say no',
  object: { apiVersion: 'v1', kind: 'Pod', namespace: 'shop', name: 'web' },
  path: '/spec',
  location: { file: 'a.yaml', line: 1, column: 1 },
};

const DECISION: Decision = {
  apiVersion: 'countersign.dev/v1alpha1',
  kind: 'Decision',
  id: '019ab500-0000-7000-8000-000000000001',
  phase: 'check',
  operations: ['CREATE', 'UPDATE'],
  verdict: 'deny',
  enforced: true,
  findings: [FINDING],
  passed: { 'pod.privileged': 0, 'pod.host-path': 1 },
  evaluated: { objects: 1, rules: 2 },
  policies: [{ name: 'baseline', revision: '0.1.0', digest: hex('1'), sources: hex('2') }],
  environment: 'production',
  inputDigest: hex('3'),
  setDigest: hex('4'),
  projectDigest: hex('5'),
  contextDigest: hex('6'),
  time: '2026-11-24T12:00:00.000Z',
};

const evaluation = (decision: Partial<Decision> = {}, parts: Partial<Evaluation> = {}): Evaluation => ({
  decision: { ...DECISION, ...decision },
  set: {
    entries: [{ id: '/Pod/shop/web', apiVersion: 'v1', digest: hex('7') }],
    listing: `${hex('7')}  /Pod/shop/web\n`,
    digest: hex('4'),
  },
  images: () => [{ ref: 'web:1' }, { ref: `web@sha256:${hex('8')}`, digest: `sha256:${hex('8')}` }],
  ...parts,
});

const written = (value: Evaluation): unknown => JSON.parse(statementOf(value, ENGINE));

describe('the statement of a decision', () => {
  it('is a complete in-toto Statement v1 about the listing', () => {
    expect(written(evaluation())).toEqual({
      _type: 'https://in-toto.io/Statement/v1',
      subject: [{ name: 'set.txt', digest: { sha256: hex('4') } }],
      predicateType: 'https://countersign.dev/attestation/deployment-decision/v1',
      predicate: {
        id: DECISION.id,
        phase: 'check',
        verdict: 'deny',
        enforced: true,
        basis: 'policy',
        time: DECISION.time,
        scope: { environment: 'production', operations: ['CREATE', 'UPDATE'] },
        evaluated: { objects: 1, rules: 2 },
        passed: { 'pod.privileged': 0, 'pod.host-path': 1 },
        set: {
          digest: { sha256: hex('4') },
          objects: [{ id: '/Pod/shop/web', apiVersion: 'v1', digest: { sha256: hex('7') } }],
        },
        images: [{ ref: 'web:1' }, { ref: `web@sha256:${hex('8')}`, digest: { sha256: hex('8') } }],
        inputDigest: { sha256: hex('3') },
        contextDigest: { sha256: hex('6') },
        projectDigest: { sha256: hex('5') },
        policies: [
          {
            name: 'baseline',
            revision: '0.1.0',
            digest: { sha256: hex('1') },
            sources: { sha256: hex('2') },
          },
        ],
        engine: { id: 'https://countersign.dev/engine', ...ENGINE, kubernetes: '1.37' },
        findings: [
          {
            rule: 'pod.privileged',
            result: 'fail',
            severity: 'high',
            object: '/Pod/shop/web',
            path: '/spec',
            controls: ['pss:baseline'],
          },
        ],
      },
    });
  });

  it('has one type for allow, deny and error', () => {
    for (const verdict of ['allow', 'deny', 'error'] as const) {
      expect(written(evaluation({ verdict }))).toMatchObject({
        predicateType: DECISION_PREDICATE_TYPE,
        predicate: { verdict },
      });
    }
  });

  it('leaves out unknown values', () => {
    const { environment: _e, projectDigest: _p, ...decision } = DECISION;
    const { path: _path, ...finding } = FINDING;
    const statement = written({ ...evaluation(), decision: { ...decision, findings: [finding] } });
    expect(statement).toMatchObject({
      predicate: { scope: { operations: ['CREATE', 'UPDATE'] }, findings: [{ rule: 'pod.privileged' }] },
    });
    expect(JSON.stringify(statement)).not.toMatch(/"(?:environment|projectDigest|path|deletes)"/);
  });

  it('names the requester of an admission, as asserted if the caller is not authenticated', () => {
    const requester = { username: 'system:admin', uid: 'u-1', subResource: 'exec', isAuthenticated: false };
    expect(written(evaluation({}, { requester }))).toMatchObject({
      predicate: {
        requester: { id: 'system:admin', how: 'userInfo', trust: 'asserted' },
        request: { uid: 'u-1', caller: 'unauthenticated', subResource: 'exec' },
      },
    });
    const nobody = written(evaluation({}, { requester: { uid: 'u-1', isAuthenticated: true } }));
    expect(nobody).toMatchObject({ predicate: { request: { uid: 'u-1', caller: 'authenticated' } } });
    expect(nobody).not.toHaveProperty('predicate.requester');
    expect(written(evaluation())).not.toHaveProperty('predicate.request');
  });

  it('names the requester of a checked set, and how its approvals were counted', () => {
    const approvalRule = {
      required: [{ role: 'operations', count: 1 }],
      got: [{ digest: hex('9'), person: 'bob', role: 'operations', how: 'forge' as const }],
      excluded: [{ person: 'alice', why: 'requester' as const }],
    };
    const requester = { id: 'alice', how: 'flag' as const, trust: 'asserted' as const };
    const asked = { requester, authors: [] };
    const statement = written(evaluation({}, { asked, approvalRule }));
    expect(statement).toHaveProperty('predicate.requester', requester);
    expect(statement).toHaveProperty('predicate.approvalRule', {
      ...approvalRule,
      got: [{ digest: { sha256: hex('9') }, person: 'bob', role: 'operations', how: 'forge' }],
    });
    const bare = written(evaluation({}, { asked: { authors: [] } }));
    expect(bare).not.toHaveProperty('predicate.requester');
    expect(bare).not.toHaveProperty('predicate.approvalRule');
  });

  it('has the digests of its environment, and a digest of the approvers only if one is given', () => {
    const { predicate: unbound } = JSON.parse(statementOf(evaluation(), ENGINE));
    const binding = { settingsDigest: hex('a'), policiesDigest: hex('b') };
    const bound = { ...unbound, settingsDigest: { sha256: hex('a') }, policiesDigest: { sha256: hex('b') } };
    expect(written(evaluation({}, { binding }))).toHaveProperty('predicate', bound);
    expect(written(evaluation({}, { binding: { ...binding, approversDigest: hex('c') } }))).toHaveProperty(
      'predicate',
      {
        ...bound,
        approversDigest: { sha256: hex('c') },
      },
    );
  });

  it('has the heading of its set', () => {
    const heading = { application: 'shop' };
    expect(written(evaluation({}, { ...heading, set: { ...evaluation().set, heading } }))).toHaveProperty(
      'predicate.set',
      {
        digest: { sha256: hex('4') },
        heading,
        objects: [{ id: '/Pod/shop/web', apiVersion: 'v1', digest: { sha256: hex('7') } }],
      },
    );
  });

  it('says which findings were inherited', () => {
    const findings: Finding[] = [{ ...FINDING, result: 'warn', inherited: true }];
    expect(written(evaluation({ findings }))).toMatchObject({
      predicate: { findings: [{ result: 'warn', inherited: true }] },
    });
  });

  it('lists the objects to be deleted by their ids', () => {
    const set = { entries: [{ id: '/Pod/shop/web', apiVersion: 'v1' }], listing: '', digest: hex('4') };
    expect(written(evaluation({ operations: ['DELETE'] }, { set }))).toMatchObject({
      predicate: {
        scope: { operations: ['DELETE'] },
        set: { digest: { sha256: hex('4') }, objects: [], deletes: ['/Pod/shop/web'] },
      },
    });
  });

  it('never quotes a message, which may quote the object', () => {
    expect(statementOf(evaluation(), ENGINE)).not.toContain('hunter2');
  });

  it('is the same text for the same evaluation, whatever the order of its keys', () => {
    const text = statementOf(evaluation(), ENGINE);
    const passed = { 'pod.host-path': 1, 'pod.privileged': 0 };
    expect(statementOf(evaluation({ passed }), ENGINE)).toBe(text);
    expect(text).toBe(canonicalText(JSON.parse(text)));
  });

  const predicateOf = (findings: readonly Finding[]): Record<string, unknown> => {
    const { predicate } = JSON.parse(statementOf(evaluation({ findings }), ENGINE));
    return predicate;
  };
  const many = (count: number, part: Partial<Finding> = {}): readonly Finding[] =>
    Array.from({ length: count }, (_, index) => ({ ...FINDING, path: `/spec/containers/${index}`, ...part }));

  it('lists every finding of a bad Pod that fits, and marks the inherited ones', () => {
    expect(predicateOf(many(250))).toMatchObject({ findings: { length: 250 } });
    expect(predicateOf(many(250))).not.toHaveProperty('omittedFindings');
    expect(predicateOf([{ ...FINDING, result: 'warn', inherited: true }])['findings']).toEqual([
      expect.objectContaining({ result: 'warn', inherited: true }),
    ]);
  });

  it('of more than 256 KiB has the first findings of each rule and result, and counts the others', () => {
    const findings = [...many(5000), ...many(7, { rule: 'rare' }), ...many(2000, { result: 'warn' })];
    const predicate = predicateOf(findings);
    expect(predicate).toMatchObject({
      verdict: 'deny',
      findings: { length: 607 },
      omittedFindings: [
        { rule: 'pod.privileged', result: 'fail', count: 4700 },
        { rule: 'pod.privileged', result: 'warn', count: 1700 },
      ],
    });
  });

  it('has only counts if a single finding is already too large', () => {
    expect(predicateOf([{ ...FINDING, path: `/${'x'.repeat(256 * 1024)}` }])).toMatchObject({
      findings: [],
      omittedFindings: [{ rule: 'pod.privileged', result: 'fail', count: 1 }],
    });
  });

  it('lists or counts every finding, for each rule and result', () => {
    const rules = fc.record({
      rule: fc.constantFrom('a', 'b'),
      result: fc.constantFrom('fail' as const, 'warn' as const),
    });
    fc.assert(
      fc.property(fc.array(fc.tuple(rules, fc.nat(1500)), { maxLength: 4 }), (parts) => {
        const findings = parts.flatMap(([part, count]) => many(count, part));
        const { findings: listed, omittedFindings = [] } = predicateOf(findings);
        const omitted = Array.isArray(omittedFindings) ? omittedFindings : [];
        const count = Array.isArray(listed) ? listed.length : -1;
        expect(omitted.reduce((sum, { count: more }) => sum + more, count)).toBe(findings.length);
      }),
      { numRuns: 20 },
    );
  });
});

describe('the statement of a large set', () => {
  const setOf = (count: number): Evaluation['set'] => {
    const entries = Array.from({ length: count }, (_, index) => ({
      id: `/Pod/shop/web-${10_000 + index}`,
      apiVersion: 'v1',
      digest: hex('7'),
    }));
    const listing = entries.map(({ id, digest }) => `${digest}  ${id}\n`).join('');
    return { entries, listing, digest: hex('4') };
  };
  const manyImages = Array.from({ length: 3000 }, (_, index) => ({
    ref: `registry.example/${'x'.repeat(60)}/${index}`,
    digest: `sha256:${hex('8')}`,
  }));
  const codes = Array.from({ length: 10_000 }, (_, index) => `${'rule'.repeat(6)}.${index}`);

  it('has another type, the digest of the listing and counts, and names its list', () => {
    const one = evaluation({}, { set: setOf(3000) });
    const { text, lists } = writeStatement(one, ENGINE);
    const { predicate: small } = JSON.parse(statementOf(evaluation(), ENGINE));
    expect(JSON.parse(text)).toEqual({
      _type: 'https://in-toto.io/Statement/v1',
      subject: [{ name: 'set.txt', digest: { sha256: hex('4') } }],
      predicateType: LARGE_PREDICATE_TYPE,
      predicate: { ...small, set: { digest: { sha256: hex('4') }, counts: { objects: 3000, deletes: 0 } } },
    });
    expect(lists).toEqual([one.set.listing]);
  });

  it('has the heading of its set', () => {
    const heading = { application: 'shop' };
    expect(written(evaluation({}, { ...heading, set: { ...setOf(3000), heading } }))).toHaveProperty(
      'predicate.set',
      {
        digest: { sha256: hex('4') },
        heading,
        counts: { objects: 3000, deletes: 0 },
      },
    );
  });

  it('is used only once the objects no longer fit', () => {
    const typeOf = (count: number): unknown =>
      JSON.parse(statementOf(evaluation({}, { set: setOf(count) }), ENGINE)).predicateType;
    expect([1930, 1960].map(typeOf)).toEqual([DECISION_PREDICATE_TYPE, LARGE_PREDICATE_TYPE]);
  });

  it('lists the first images and findings, counts the others, and names the list of all images', () => {
    const findings = Array.from({ length: 9000 }, () => FINDING);
    const one = evaluation({ findings }, { set: setOf(3000), images: () => manyImages });
    const { text, lists } = writeStatement(one, ENGINE);
    const { predicate } = JSON.parse(text);
    expect(text.length).toBeLessThan(256 * 1024);
    expect(lists).toHaveLength(2);
    expect(JSON.parse(lists[1] ?? '')).toHaveLength(3000);
    expect(predicate).toMatchObject({
      images: { length: 300 },
      omittedImages: { count: 2700, list: { sha256: hash('sha256', lists[1] ?? '') } },
      findings: { length: 300 },
      omittedFindings: [{ rule: 'pod.privileged', result: 'fail', count: 8700 }],
    });
  });

  it('omits no finding if each rule has few', () => {
    const findings = ['a', 'b'].flatMap((rule) => Array.from({ length: 60 }, () => ({ ...FINDING, rule })));
    const images = Array.from({ length: 300 }, (_, index) => ({ ref: `${'x'.repeat(1000)}/${index}` }));
    const { predicate } = JSON.parse(
      statementOf(evaluation({ findings }, { set: setOf(3000), images: () => images }), ENGINE),
    );
    expect(predicate).toMatchObject({ images: { length: 100 }, findings: { length: 120 } });
    expect(predicate).not.toHaveProperty('omittedFindings');
  });

  it('is refused if it is too large even without a list', () => {
    const passed = Object.fromEntries(codes.map((code) => [code, 1]));
    expectThrown(() => writeStatement(evaluation({ passed }), ENGINE), EngineError, 'RECORD_TOO_LARGE');
  });

  it('is never made for an admission, whose lists nobody would store', () => {
    const one = evaluation({ phase: 'admission' }, { images: () => manyImages });
    expectThrown(() => statementOf(one, ENGINE), EngineError, 'RECORD_TOO_LARGE');
  });

  it('is refused before the evaluation if the rules alone do not fit', () => {
    expectThrown(() => refuseTooManyRules(codes), EngineError, 'RECORD_TOO_LARGE');
    expect(() => refuseTooManyRules(codes.slice(0, 1000))).not.toThrow();
  });
});
