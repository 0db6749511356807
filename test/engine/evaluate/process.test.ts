// SPDX-License-Identifier: Apache-2.0
// Promotion, freezes and lifts in a check: its findings, what rules see, its record and its replay.
import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { StatementsInForce } from '../../../engine/approvals/apply.ts';
import type { Approval } from '../../../engine/approvals/approval.ts';
import { reinstateRules } from '../../../engine/approvals/orders.ts';
import { objectsDigest } from '../../../engine/approvals/outline.ts';
import { assignRoles } from '../../../engine/approvals/roles.ts';
import type { ApprovalRule } from '../../../engine/config/people.ts';
import type { Environment } from '../../../engine/config/project.ts';
import { freezeDenial } from '../../../engine/delivery/freeze.ts';
import { type Change, type EnvironmentRules, openEvaluator } from '../../../engine/evaluate/index.ts';
import { unionOf } from '../../../engine/evaluate/rules.ts';
import { withSetVersion } from '../../../engine/evaluate/set_version.ts';
import type { JsonValue } from '../../../engine/manifest/index.ts';
import type { AppliedImages, ImageRun } from '../../../engine/process/facts.ts';
import { setImagesOf } from '../../../engine/process/images.ts';
import { isPromoted, metricQueries } from '../../../engine/process/metrics.ts';
import { promotionByRecord } from '../../../engine/process/recorded.ts';
import { promotedImages } from '../../../engine/process/soak.ts';
import { processRulesOf } from '../../../engine/process/state.ts';
import { isCanonical } from '../../../engine/record/is_canonical.ts';
import { readDecision } from '../../../engine/record/predicate.ts';
import { relationsOf } from '../../../engine/record/relations.ts';
import { listSet } from '../../../engine/record/set.ts';
import { statementOf } from '../../../engine/record/statement.ts';
import { replayInstead, replaySame } from '../../../engine/replay/replay.ts';
import { withLifts } from '../../../reports/controls/lifts.ts';
import { outcomeIn } from '../../../reports/controls/processes.ts';
import { liftText } from '../../../reports/html/controls/assessment.ts';
import { documentOf, FACTS, policyOf, projectOf } from '../evaluator.ts';

/** Minutes after the time of the check, which is 12:00. */
const iso = (minutes: number): string => new Date(FACTS.time.getTime() + minutes * 60_000).toISOString();
const digestOf = (index: number): string => `sha256:${index.toString(16).padStart(64, '0')}`;
const [STATEMENT, SET, PROJECT, GLASS] = ['1'.repeat(64), '2'.repeat(64), '3'.repeat(64), '4'.repeat(64)];
const REF = `registry.example/web@${digestOf(0)}`;
const WORKLOAD = 'apps/Deployment/stage/web';
const METRIC = {
  name: 'errors',
  prometheus: 'https://prometheus.example',
  query: 'e{job="$workload"}',
  below: 5,
};
const PROMOTION = { from: ['staging'], soak: '2h', metrics: [METRIC] };
const SALE = { reason: 'sale', start: '2026-11-24T11:00', duration: '4h' };
const INCIDENT = { reason: 'incident', start: '2026-11-24T11:00' };
const RELEASE: ApprovalRule = { role: 'release', count: 1, from: ['all'], lifts: ['freezes', 'promotion'] };
const REVIEW: ApprovalRule = { role: 'review2', count: 1, from: ['all'] };

const workload = (image = REF, name = 'web'): JsonValue => ({
  ...{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name, namespace: 'shop' } },
  spec: { template: { spec: { containers: [{ name: 'web', image }] } } },
});
const CONFIG = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'web', namespace: 'shop' } };

/** A statement about a run that began some minutes ago. */
const ran = (minutes: number, run: Partial<ImageRun> = {}, environment = 'staging'): AppliedImages => ({
  ...{ statement: STATEMENT, environment, set: SET, record: SET, time: iso(0), images: [digestOf(0)] },
  runs: [
    {
      image: digestOf(0),
      workloads: [WORKLOAD],
      how: 'ready',
      from: iso(-minutes),
      until: iso(0),
      sets: [SET],
      records: [SET],
      ...run,
    },
  ],
});

interface Case extends Pick<Environment, 'promotion' | 'freezes' | 'approvals' | 'breakGlass'> {
  readonly objects?: readonly JsonValue[];
  readonly applied?: readonly AppliedImages[];
  readonly values?: readonly string[];
  readonly given?: readonly Partial<Approval>[];
  readonly standing?: Partial<StatementsInForce>;
  readonly rules?: Partial<EnvironmentRules>;
  readonly change?: Partial<Change>;
}

function inputsOf({ objects = [workload()], applied = [], values = ['0'], given = [], ...stated }: Case) {
  const documents = objects.map(documentOf);
  const { promotion: rule, approvals } = stated;
  const target = rule && { environment: 'production', rule, time: FACTS.time };
  const images = target ? promotedImages(setImagesOf(documents), { applied, revoked: [] }, target) : [];
  const measured = rule ? metricQueries(rule, images).map((query) => ({ ...query, values })) : [];
  const { digest } = listSet(documents, false);
  const signed = given.map(
    (one, index): Approval => ({
      ...{
        id: String(index).repeat(64),
        person: 'maria',
        role: 'release',
        environment: 'production',
        digest,
      },
      ...{ projectDigest: PROJECT, time: iso(-5), expires: iso(600), how: 'key', ...one },
    }),
  );
  const people = ['alice', 'maria', 'noor'].map((name) => ({ name, groups: ['all'] }));
  const process = processRulesOf(stated);
  const rules: EnvironmentRules = {
    ...{
      policies: [policyOf('none', [{ code: 'none', says: () => [] }])],
      enforcement: {},
      storesInputs: true,
    },
    environment: { name: 'production', tier: 'production' },
    ...(process && { process }),
    standing: {
      ...{ waivers: [], longestDays: {}, breakGlass: [], locks: [], unverified: [], ...stated.standing },
      ...(approvals && {
        approvals: { rules: approvals, people, requester: 'verified', projectDigest: PROJECT, given: signed },
      }),
    },
    ...stated.rules,
  };
  const change: Change = {
    ...{ phase: 'check', operation: 'CREATE', documents, sources: [], process: { images, measured } },
    asked: { requester: { id: 'alice', how: 'key', trust: 'verified' }, authors: [] },
    ...stated.change,
  };
  return { rules, change, images };
}

function check(stated: Case) {
  const { rules, change, images } = inputsOf(stated);
  const evaluation = openEvaluator(rules).review(change, FACTS);
  const stored = evaluation.storedInputs?.();
  const statement = Buffer.from(statementOf(evaluation, { version: '0.1.0', opa: '1' }, stored));
  const record = readDecision(statement);
  const { verdict, findings } = evaluation.decision;
  return {
    ...{ record, findings, images, policies: rules.policies },
    replayable: { statement, decision: record, inputs: stored?.bytes ?? new Uint8Array() },
    outcome: [verdict, ...findings.map(({ rule, result }) => `${result} ${rule}`).sort()],
    messages: findings.map(({ message }) => message),
  };
}

describe('a promotion', () => {
  it('allows after the soak, and the record lists the statement and the value', () => {
    const { outcome, record } = check({ promotion: PROMOTION, applied: [ran(120)], values: ['4.5'] });
    expect(outcome).toEqual(['allow']);
    const soak = {
      environment: 'staging',
      state: 'finished',
      statement: STATEMENT,
      set: SET,
      workloads: [WORKLOAD],
    };
    expect(record.process).toEqual({
      promotion: {
        ...{ from: ['staging'], soak: '2h', statements: [STATEMENT] },
        images: [
          {
            ref: REF,
            digest: digestOf(0),
            isLasting: true,
            soaks: [{ ...soak, from: iso(-120), until: iso(0), end: iso(0) }],
          },
        ],
        metrics: [
          {
            ...{ name: 'errors', environment: 'staging', workload: WORKLOAD, prometheus: METRIC.prometheus },
            ...{ query: 'e{job="web"}', time: iso(0), values: ['4.5'], passes: true },
          },
        ],
      },
    });
    expect(relationsOf(record)).toEqual([
      [
        'soak',
        `${REF} ran in "staging" for 2h of 2h since 2026-11-24T10:00:00Z: finished (statement sha256:${STATEMENT})`,
      ],
      ['metric', `"errors" of ${WORKLOAD} in "staging" was 4.5 at 2026-11-24T12:00:00Z: passed`],
    ]);
  });

  it('denies 119 of 120 minutes, and says what is missing, until when, and who can lift it', () => {
    const { findings, record } = check({
      promotion: PROMOTION,
      applied: [ran(119)],
      approvals: [RELEASE],
      breakGlass: { from: ['ops'] },
    });
    expect(findings).toEqual([
      {
        ...{ rule: 'process.soak', result: 'fail', severity: 'high', controls: [], notBefore: iso(1) },
        object: { apiVersion: 'apps/v1', kind: 'Deployment', namespace: 'shop', name: 'web' },
        path: '/spec/template/spec/containers/0/image',
        message: `image "${REF}" must run for 2h in "staging", and has been ready there since 2026-11-24T10:01:00Z; the change can pass from 2026-11-24T12:01:00Z; role "release" (1 of all) or a break-glass (ops) can lift this`,
        remedy:
          'wait for the end of the soak, as countersign deploy does; or ask for an exception: countersign approve --role release',
      },
    ]);
    expect(record.findings[0]?.notBefore).toBe(iso(1));
    expect(record.approvalRule).toEqual({
      required: [],
      got: [],
      excluded: [],
      lifting: [{ role: 'release', count: 1, lifts: ['promotion'] }],
    });
  });

  it('names the end of a freeze in which the soak ends', () => {
    const freezes = [{ reason: 'later', start: '2026-11-24T12:30', duration: '2h' }];
    const { findings } = check({ promotion: PROMOTION, applied: [ran(60)], freezes });
    expect(findings.map(({ rule, notBefore }) => [rule, notBefore])).toEqual([['process.soak', iso(150)]]);
  });

  it.each<[string, Case, string, string]>([
    [
      'an image without a digest',
      { objects: [workload('registry.example/web:1')], applied: [ran(120)] },
      'has no digest, so its run in "staging" cannot be proved',
      'has no digest',
    ],
    [
      'another digest',
      { applied: [ran(120, { image: digestOf(1) })] },
      'but has not been ready there',
      'had not been ready in "staging"',
    ],
    [
      'an interrupted soak',
      { applied: [ran(90, { ended: 'unready' })] },
      'but was interrupted after 1h30m',
      ': interrupted',
    ],
    [
      'a replaced image',
      { applied: [ran(0.5, { ended: 'replaced' })] },
      'but another image replaced it after 30s',
      ': replaced',
    ],
    [
      'a Deployment whose image ran only in a Job',
      { applied: [ran(120, { how: 'stored' })] },
      'but has not been ready there',
      'had not been ready',
    ],
  ])('denies %s without a time', (_, stated, message, line) => {
    const { outcome, findings, record } = check({ promotion: PROMOTION, ...stated });
    expect([outcome, findings[0]?.notBefore]).toEqual([['deny', 'fail process.soak'], undefined]);
    expect(findings[0]?.message).toContain(message);
    expect(relationsOf(record)).toEqual([['soak', expect.stringContaining(line)]]);
  });

  it.each([[[]], [['NaN']], [['5']], [['0', '+Inf']]])('denies the values %j', (values) => {
    const { outcome, messages, record } = check({ promotion: PROMOTION, applied: [ran(120)], values });
    const found = values.length === 0 ? 'has no value' : `is ${values.join(', ')}`;
    expect(outcome).toEqual(['deny', 'fail process.metric']);
    expect(messages).toEqual([
      `metric "errors" of ${WORKLOAD} in "staging" ${found} at 2026-11-24T12:00:00Z, but must be below 5; the change can pass after a new soak with a good value; nobody can lift this`,
    ]);
    expect(relationsOf(record)[1]?.[1]).toMatch(/: failed$/);
  });

  it('requires ready pods of every lasting workload, but not of a Pod that is a hook', () => {
    const spec = { containers: [{ name: 'web', image: REF }] };
    const hook = { name: 'web', annotations: { 'helm.sh/hook': 'test' } };
    const objects: readonly JsonValue[] = [
      { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec },
      {
        apiVersion: 'argoproj.io/v1alpha1',
        kind: 'Rollout',
        metadata: { name: 'web' },
        spec: { template: { spec } },
      },
      { apiVersion: 'apps/v1', kind: 'Deployment', metadata: hook, spec: { template: { spec } } },
      { apiVersion: 'v1', kind: 'Pod', metadata: hook, spec },
      { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'web' }, spec: { template: { spec } } },
    ];
    const lasting = objects
      .flatMap((one) => setImagesOf([documentOf(one)]))
      .map(({ isLasting }) => isLasting);
    expect(lasting).toEqual([true, true, true, undefined, undefined]);
  });

  it('needs no soak for a change of configuration', () => {
    const known = check({
      promotion: PROMOTION,
      objects: [workload(), CONFIG],
      applied: [ran(1, {}, 'production')],
    });
    expect(known.outcome).toEqual(['allow']);
    expect(relationsOf(known.record)).toEqual([
      ['soak', `${REF} was in this environment before (statement sha256:${STATEMENT})`],
    ]);
    expect(check({ promotion: PROMOTION, objects: [CONFIG], change: { process: {} } }).outcome).toEqual([
      'allow',
    ]);
  });

  it('denies without facts, and with the facts of other images', () => {
    const {
      rules,
      change: { process, ...bare },
    } = inputsOf({ promotion: PROMOTION, applied: [ran(120)] });
    const other = {
      ...bare,
      ...(process && { process }),
      documents: [documentOf(workload(`registry.example/web@${digestOf(1)}`))],
    };
    const unmeasured = { ...bare, process: { images: process?.images ?? [] } };
    const verdicts = [bare, other, unmeasured].map(
      (one) => openEvaluator(rules).review(one, FACTS).decision.verdict,
    );
    expect(verdicts).toEqual(['deny', 'deny', 'deny']);
  });

  it('keeps the record of 1,000 workloads within its size, and a verifier can still compare their values', () => {
    const all = Array.from({ length: 1000 }, (_, index) => index);
    const { outcome, record, images, replayable } = check({
      promotion: PROMOTION,
      objects: all.map((index) => workload(`registry.example/web@${digestOf(index)}`, `w${index}`)),
      applied: [
        {
          ...ran(120),
          runs: all.flatMap(
            (index) => ran(120, { image: digestOf(index), workloads: [`${WORKLOAD}${index}`] }).runs,
          ),
        },
      ],
      values: ['1', '4', '2'],
    });
    expect(outcome).toEqual(['allow']);
    expect(replayable.statement.length).toBeLessThanOrEqual(256 * 1024);
    const listed = record.process?.promotion?.images.length ?? 0;
    expect(record.process?.promotion?.omitted).toEqual({
      ...{ images: 1000 - listed, statements: 0 },
      metrics: [{ name: 'errors', count: 1000 - listed, queries: expect.any(String), values: ['1', '4'] }],
    });
    expect(relationsOf(record).filter(([, text]) => text.startsWith('and'))).toEqual([
      ['soak', 'and 980 more images'],
      ['metric', 'and 980 more measurements'],
    ]);
    const passes = (metric: typeof METRIC) =>
      isPromoted(promotionByRecord({ ...PROMOTION, metrics: [metric] }, images, record.process));
    expect([METRIC, { ...METRIC, below: 4 }, { ...METRIC, query: 'other' }].map(passes)).toEqual([
      true,
      false,
      false,
    ]);
  });
});

describe('a freeze', () => {
  it('denies until its end, or until it is removed', () => {
    const [sale, incident] = [check({ freezes: [SALE] }), check({ freezes: [INCIDENT] })];
    expect([...sale.messages, ...incident.messages]).toEqual([
      'the environment is frozen for "sale" since 2026-11-24T11:00:00Z; the change can pass from 2026-11-24T15:00:00Z; nobody can lift this',
      'the environment is frozen for "incident" since 2026-11-24T11:00:00Z; the change can pass once the freeze is removed from the Project; nobody can lift this',
    ]);
    expect([sale, incident].map(({ findings }) => findings[0]?.notBefore)).toEqual([iso(180), undefined]);
    expect(relationsOf(incident.record)).toEqual([
      ['freeze', '"incident" from 2026-11-24T11:00:00Z without an end'],
    ]);
  });

  it('of one environment is not among the rules for all', () => {
    expect(unionOf([inputsOf({ freezes: [SALE] }).rules], projectOf()).process).toBeUndefined();
  });
});

const BOTH: Case = { promotion: PROMOTION, freezes: [SALE], approvals: [RELEASE] };
const DENIED = ['deny', 'fail process.freeze', 'fail process.soak'];
const WARNED = ['allow', 'warn process.freeze', 'warn process.soak'];

describe('the findings about the process', () => {
  const waiverOf = (rule: string, object: string) => ({
    ...{
      id: SET,
      environment: 'production',
      rule,
      object,
      ticket: 'T-1',
      reason: 'r',
      requester: 'maria',
      approver: 'noor',
    },
    ...{ notBefore: iso(-5), expires: iso(60) },
  });
  it.each<[string, Case]>([
    ['enforce: warn', { rules: { enforcement: { '*': 'warn' } } }],
    ['rules', { rules: { enforcement: { 'process.soak': 'audit', 'process.freeze': 'warn' } } }],
    ['failOn', { rules: { failOn: 'critical' } }],
    [
      'an exemption',
      {
        rules: {
          exemptions: [{ rules: ['process.soak', 'process.freeze', '*'], reason: 'r', until: '2027-01-01' }],
        },
      },
    ],
    [
      'a waiver',
      {
        standing: {
          waivers: [
            waiverOf('process.soak', 'apps/Deployment/shop/web'),
            waiverOf('process.freeze', '///set.txt'),
          ],
        },
      },
    ],
  ])('are not lifted by %s', (_, stated) => {
    expect(check({ ...BOTH, ...stated }).outcome).toEqual(DENIED);
  });

  it('only warn in an unsigned check', () => {
    const { outcome, messages } = check({ ...BOTH, change: { process: { isUnsigned: true } } });
    expect(outcome).toEqual(WARNED);
    expect(messages[1]).toContain('must run for 2h in "staging", which this check has not looked up');
  });

  it('are lifted by a break-glass', () => {
    const glass = {
      id: GLASS,
      environment: 'production',
      incident: 'I-1',
      people: ['noor'],
      from: iso(-5),
      until: iso(60),
    };
    const { outcome, record } = check({ ...BOTH, standing: { breakGlass: [glass] } });
    expect([outcome, record.basis]).toEqual([WARNED, 'break-glass']);
    expect(relationsOf(record).filter(([name]) => name === 'lift')).toEqual([
      ['lift', `freezes, by break-glass sha256:${GLASS}`],
      ['lift', `promotion, by break-glass sha256:${GLASS}`],
    ]);
    const denial = freezeDenial({ name: 'production', tier: 'production', freezes: [SALE] }, FACTS.time);
    const change = { phase: 'admission', delivery: { findings: denial ? [denial] : [] } } as const;
    const admitted = check({ freezes: [SALE], standing: { breakGlass: [glass] }, change }).record;
    expect([record, admitted].reduce(withLifts, []).map(liftText)).toEqual([
      `2 lifts of a freeze by break-glass: ${FACTS.id}, ${FACTS.id}`,
      `1 lift of a promotion by break-glass: ${FACTS.id}`,
    ]);
  });
});

describe('a role with lifts', () => {
  it('lifts the findings, and the record and the compliance report say so', () => {
    const { outcome, messages, record } = check({ ...BOTH, given: [{}] });
    expect(outcome).toEqual(WARNED);
    expect(messages[0]).toBe(
      'the environment is frozen for "sale" since 2026-11-24T11:00:00Z; lifted by maria as "release"',
    );
    expect(record.approvalRule?.required).toEqual([{ role: 'release', count: 1 }]);
    expect(relationsOf(record).slice(1)).toEqual([
      ['freeze', '"sale" from 2026-11-24T11:00:00Z to 2026-11-24T15:00:00Z'],
      ['lift', 'freezes, by maria as "release"'],
      ['lift', 'promotion, by maria as "release"'],
    ]);
    const frozen = check({ freezes: [SALE], approvals: [RELEASE], given: [{}] }).record;
    const denied = check({ ...BOTH, approvals: [RELEASE, REVIEW], given: [{}] }).record;
    expect([record, frozen, denied].reduce(withLifts, []).map(liftText)).toEqual([
      `2 lifts of a freeze by role "release": ${FACTS.id}, ${FACTS.id}`,
      `1 lift of a promotion by role "release": ${FACTS.id}`,
    ]);
    expect(outcomeIn('policy-checks', { decision: record, kinds: new Map() })).toBe('followed');
  });

  it('is not needed otherwise, and neither is a known requester', () => {
    const { outcome, record } = check({
      promotion: PROMOTION,
      applied: [ran(120)],
      approvals: [RELEASE],
      given: [{}],
      change: { asked: { authors: [] } },
    });
    expect([outcome, record.approvalRule, record.process?.lifted]).toEqual([
      ['allow'],
      { required: [], got: [], excluded: [] },
      undefined,
    ]);
  });

  it.each<[string, Case]>([
    ['for another set', { given: [{ digest: SET }] }],
    ['for another environment', { given: [{ environment: 'staging' }] }],
    ['by the requester', { given: [{ person: 'alice' }] }],
    ['by a stranger', { given: [{ person: 'mallory' }] }],
    ['with a revoked approval', { given: [{ isRevoked: true }] }],
    ['with one person of two', { approvals: [{ ...RELEASE, count: 2 }], given: [{}, {}] }],
    [
      'with the only person of a required role',
      { approvals: [RELEASE, REVIEW], given: [{}, { role: REVIEW.role }] },
    ],
  ])('lifts nothing %s', (_, stated) => {
    expect(check({ ...BOTH, ...stated }).outcome).toEqual(DENIED);
  });

  it('requires a proved requester when it lifts', () => {
    const { outcome } = check({ ...BOTH, given: [{}], change: { asked: { authors: [] } } });
    expect(outcome).toEqual(['deny', 'fail approval.requester', 'warn process.freeze', 'warn process.soak']);
  });

  it('lifts only what it names, and two roles can share the work', () => {
    const approvals: ApprovalRule[] = [
      { ...RELEASE, lifts: ['freezes'] },
      { ...RELEASE, role: 'quality', lifts: ['promotion'] },
    ];
    const outcomeOf = (...given: Partial<Approval>[]) => check({ ...BOTH, approvals, given }).outcome;
    expect(outcomeOf({})).toEqual(['deny', 'fail process.soak', 'warn process.freeze']);
    expect(outcomeOf({}, { role: 'quality' })).toEqual(['deny', 'fail process.soak', 'warn process.freeze']);
    expect(outcomeOf({}, { role: 'quality', person: 'noor' })).toEqual(WARNED);
  });

  it('takes the person whom a required role can spare', () => {
    const given = [{}, { role: REVIEW.role }, { role: REVIEW.role, person: 'noor' }];
    expect(check({ ...BOTH, approvals: [RELEASE, REVIEW], given }).outcome).toEqual(WARNED);
  });

  it('never takes a person from a required role', () => {
    const signature = fc.record({
      person: fc.constantFrom('a', 'b', 'c', 'd'),
      role: fc.constantFrom('x', 'y', 'lift'),
    });
    const required = [
      { role: 'x', count: 2 },
      { role: 'y', count: 1 },
    ];
    const property = fc.property(fc.array(signature, { maxLength: 9 }), (all) => {
      const chosen = assignRoles(all, required, [{ role: 'lift', count: 2 }]);
      expect(chosen.filter(({ role }) => role !== 'lift')).toHaveLength(assignRoles(all, required).length);
      expect(new Set(chosen.map(({ person }) => person)).size).toBe(chosen.length);
    });
    fc.assert(property, { seed: 1, numRuns: 200 });
  });

  it('lifts a freeze without an end only by an approval after its start', () => {
    const at = (minutes: number) =>
      check({ freezes: [INCIDENT], approvals: [RELEASE], given: [{ time: iso(minutes) }] });
    expect([at(-61).outcome, at(-60).outcome]).toEqual([
      ['deny', 'fail process.freeze'],
      ['allow', 'warn process.freeze'],
    ]);
    expect(at(-61).record.approvalRule?.excluded).toEqual([{ person: 'maria', why: 'before-freeze' }]);
  });

  it('makes a check follow the revision that it has approved', () => {
    const documents = [documentOf(workload())];
    const { digest } = listSet(documents, false, { heading: { revision: 'approved' } });
    const outline = {
      objects: { sha256: objectsDigest(listSet(documents, false)) },
      revision: 'approved',
      deletes: 0,
    };
    const { rules, change } = inputsOf({ ...BOTH, given: [{ digest, outline }] });
    const chosen = withSetVersion(change, rules, {
      stated: { checkout: 'own' },
      isRequired: true,
      time: FACTS.time,
    });
    expect(chosen.heading).toEqual({ revision: 'approved' });
  });

  it('signs reinstatements only where these would pass a freeze or a promotion', () => {
    const environment = { name: 'production', tier: 'production', approvals: [RELEASE, REVIEW] } as const;
    const promoting = { ...environment, promotion: { from: ['staging'] } };
    const frozen = {
      ...environment,
      approvals: [REVIEW],
      freezes: [{ reason: 'incident', start: '2027-01-01' }],
    };
    expect([environment, promoting, frozen].map(reinstateRules)).toEqual([
      [{ ...REVIEW, count: 2 }],
      [RELEASE, REVIEW],
      [],
    ]);
  });
});

describe('rules', () => {
  function contextsOf(stated: Case): readonly JsonValue[] {
    const seen: JsonValue[] = [];
    const says = ({ context = null }: Record<string, JsonValue>) => {
      seen.push(context);
      return [];
    };
    check({ ...stated, rules: { policies: [policyOf('spy', [{ code: 'spy', says }])] } });
    return seen;
  }
  const COMMON = { time: iso(0), environment: { name: 'production', tier: 'production' } };
  const freezes = [{ reason: 'sale', start: iso(-60), end: iso(180) }];

  it('see the freezes, and the promotion of the images of their object', () => {
    const stated = { ...BOTH, objects: [workload(), CONFIG], applied: [ran(120)] };
    const { statements: _, ...promotion } = check(stated).record.process?.promotion ?? { statements: [] };
    expect(contextsOf(stated)).toEqual([
      { ...COMMON, freezes, promotion },
      { ...COMMON, freezes, promotion: { from: ['staging'], soak: '2h', images: [], metrics: [] } },
    ]);
  });

  it('see the freezes at admission, where the webhook adds the finding', () => {
    const stated: Case = { ...BOTH, change: { phase: 'admission' } };
    expect(contextsOf(stated)).toEqual([{ ...COMMON, freezes }]);
    expect([check(stated).outcome, check(stated).record.process]).toEqual([['allow'], undefined]);
  });

  it('see nothing new in an environment without these keys', () => {
    expect([contextsOf({}), check({}).record.process]).toEqual([[COMMON], undefined]);
  });
});

describe('a replay', () => {
  it.each<[string, Case]>([
    ['a promotion', { promotion: PROMOTION, applied: [ran(120)] }],
    ['a denial', { ...BOTH, applied: [ran(119)] }],
    ['a lift', { ...BOTH, applied: [ran(120)], values: ['NaN'], given: [{}] }],
    ['an admission in a freeze', { ...BOTH, change: { phase: 'admission' } }],
  ])('repeats %s byte for byte', (_, stated) => {
    const { replayable, policies } = check(stated);
    expect(replaySame(replayable, policies)).toEqual([]);
    expect(isCanonical(replayable.statement)).toBe(true);
  });

  it('shows the stored values and freezes to a new rule', () => {
    const { replayable } = check({ ...BOTH, applied: [ran(120)], values: ['4.25'], given: [{}] });
    const finds = (text: string) => ({
      code: `finds-${text}`,
      says: ({ context }: Record<string, JsonValue>) =>
        JSON.stringify(context).includes(text) ? [{ msg: text }] : [],
    });
    const policies = [policyOf('new', ['4.25', 'sale', 'absent'].map(finds))];
    expect(replayInstead(replayable, { policies }, 'team').denying).toEqual(['finds-4.25', 'finds-sale']);
  });
});
