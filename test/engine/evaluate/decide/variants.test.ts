// SPDX-License-Identifier: Apache-2.0
// A finding is old only in the variant that had it, against an earlier state and in a file of accepted findings alike.
import { describe, expect, it } from '@jest/globals';
import { type CheckedScope, renewed, withAccepted } from '../../../../engine/evaluate/decide/accepted.ts';
import { decide } from '../../../../engine/evaluate/decide/decision.ts';
import type { Finding } from '../../../../engine/evaluate/decide/finding.ts';
import { inheritFromEarlierState } from '../../../../engine/evaluate/decide/since.ts';
import { occurrencesIn } from '../../../../engine/evaluate/decide/variants.ts';
import type { Deliverer, Document, Source } from '../../../../engine/manifest/index.ts';
import { documentOf } from '../../evaluator.ts';

const WEB = { apiVersion: 'v1', kind: 'Pod', name: 'web' };
const POD = documentOf({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' } });
const FRAME = { time: new Date('2026-11-24T12:00:00Z'), criticalDays: 7 };
const FIRST = { today: '2026-11-01', mayGrow: true, isWhole: true };
const LATER = { today: '2026-11-24', mayGrow: false, isWhole: true };

const fileOf = (name: string): Source => ({ name, bytes: POD.json });
const findingIn = (file: string): Finding => ({
  ...{ rule: 'a.b', result: 'fail', message: 'wrong', severity: 'high', controls: [], object: WEB },
  location: { file, line: 1, column: 1 },
});

/** A state in which these files have the fault. `clean` files have the object without it. */
function stateOf(
  faulty: readonly string[],
  clean: readonly string[] = [],
): CheckedScope & { findings: Finding[] } {
  const findings = faulty.map(findingIn);
  const digests = { inputDigest: '', setDigest: '', contextDigest: '' };
  return {
    findings,
    decision: decide({
      ...{ id: '0', phase: 'check', operations: ['CREATE'], enforced: true, time: '', policies: [] },
      ...{ findings, passed: { 'a.b': 0 }, evaluated: { objects: 1, rules: 1 }, ...digests },
    }),
    documents: [...faulty, ...clean].map((file) => ({ ...POD, file })),
    sources: [...faulty, ...clean].map(fileOf),
    pathOf: String,
    isUnchecked: () => false,
  };
}
type State = ReturnType<typeof stateOf>;

const failing = (findings: readonly Finding[]) =>
  findings.filter(({ result }) => result === 'fail').map(({ location }) => location?.file);

describe.each([
  ['an earlier state', (now: State, then: State) => inheritFromEarlierState(now.decision, now, then)],
  [
    'accepted findings',
    (now: State, then: State) => withAccepted(now, renewed(then, [], FIRST).entries, FRAME).decision,
  ],
])('in a comparison with %s', (_, compare) => {
  it.each([
    [
      'a copy in another folder',
      stateOf(['a/web.yaml'], ['b/web.yaml']),
      ['a/web.yaml', 'b/web.yaml'],
      ['b/web.yaml'],
    ],
    ['a copy in the same folder', stateOf(['a.yaml']), ['a.yaml', 'b.yaml'], ['b.yaml']],
    ['a renamed file', stateOf(['a/eu.yaml']), ['a/us.yaml'], ['a/us.yaml']],
    ['a move into a subfolder', stateOf(['prod/web.yaml']), ['prod/us/web.yaml'], ['prod/us/web.yaml']],
    ['a move to two files', stateOf(['a.yaml']), ['b.yaml', 'c.yaml'], ['b.yaml', 'c.yaml']],
    ['a move to another folder', stateOf(['eu/web.yaml']), ['us/web.yaml'], ['us/web.yaml']],
    ['a promotion', stateOf(['web-dev.yaml']), ['web-prod.yaml'], ['web-prod.yaml']],
    ['a move between overlays', stateOf(['eu']), ['us'], ['us']],
    ['standard input', stateOf(['-']), ['-'], []],
  ])('the expected findings block after %s', (_title, then, now, blocking) => {
    expect(failing(compare(stateOf(now), then).findings)).toEqual(blocking);
  });

  it('a fault that one variant lost and another gained is new', () => {
    const now = stateOf(['b.yaml'], ['a.yaml']);
    expect(failing(compare(now, stateOf(['a.yaml'], ['b.yaml'])).findings)).toEqual(['b.yaml']);
  });

  it('a file is new for a further link or application, and may be renamed within one application', () => {
    const used = (name: string, more: Partial<Source>): State => ({
      ...stateOf([name]),
      sources: [{ ...fileOf(name), ...more }],
    });
    const by = (...names: readonly string[]): Partial<Source> => ({
      deliveredBy: names.map((name) => ({ object: `Application ${name}`, stream: fileOf('a.yaml') })),
    });
    const then = used('a.yaml', by('eu'));
    const verdicts = [
      compare(then, then),
      compare(used('b.yaml', by('eu')), then),
      compare(used('a.yaml', by('us')), then),
      compare(used('a.yaml', by('eu', 'us')), then),
      compare(used('a.yaml', { ...by('eu'), links: ['us/a.yaml'] }), then),
    ].map(({ verdict }) => verdict);
    expect(verdicts).toEqual(['allow', 'allow', 'deny', 'deny', 'deny']);
  });

  it('a finding about equal objects of two overlays points to the new one', () => {
    const documents: Document[] = [{ ...POD, file: 'dev', repeats: [{ ...POD, file: 'production' }] }];
    const now = { ...stateOf(['dev'], ['production']), documents };
    expect(compare(now, stateOf(['dev'], ['production'])).findings).toEqual([findingIn('production')]);
    expect(compare(now, now).verdict).toBe('allow');
  });
});

it('an accepted entry that shows a password matches the finding in which the password is hidden', () => {
  const state = stateOf(['a.yaml']);
  const findings = [{ ...findingIn('a.yaml'), message: 'has --password=[redacted] in its args' }];
  const message = 'has --password=Plum7 in its args';
  const entries = [{ rule: 'a.b', object: '/Pod//web', message, accepted: '2026-11-01' }];
  const now = { ...state, decision: decide({ ...state.decision, findings }) };
  expect(withAccepted(now, entries, FRAME).decision.verdict).toBe('allow');
});

describe('the variants of a rendering', () => {
  const variantsOf = (source: Source) =>
    occurrencesIn({ documents: [{ ...POD, file: source.name }], sources: [source], pathOf: String })
      .of(findingIn(source.name))
      .map(({ variant }) => variant);
  const rendering = (path: string, values: string[], deliveredBy?: Deliverer[]): Source => ({
    ...fileOf(`rendered ${path}`),
    rendering: { path, values, ...(deliveredBy && { deliveredBy }) },
  });

  it('name its folder and its values files', () => {
    expect(variantsOf(rendering('web', []))).toEqual(['web']);
    expect(variantsOf(rendering('web', ['a.yaml', 'b.yaml']))).toEqual(['web (values a.yaml, b.yaml)']);
  });

  it('name each path by which Flux delivers it, without cycles', () => {
    const holders = ['eu.yaml', 'us.yaml'].map((name) => ({
      object: 'Kustomization apps',
      stream: fileOf(name),
    }));
    const apps = rendering('apps', [], holders);
    holders.push({ object: 'Kustomization apps', stream: apps });
    expect(variantsOf(rendering('web', [], [{ object: 'HelmRelease web', stream: apps }]))).toEqual([
      'web (HelmRelease web in apps (Kustomization apps in eu.yaml))',
      'web (HelmRelease web in apps (Kustomization apps in us.yaml))',
    ]);
  });
});

describe('an accepted entry', () => {
  const entry = { rule: 'a.b', object: '/Pod//web', message: 'wrong', accepted: '2026-11-01' };
  const both = stateOf(['a/web.yaml', 'b/web.yaml']);

  it('without a source applies everywhere, and is reported if it matches more than one place', () => {
    expect(withAccepted(both, [entry], FRAME)).toMatchObject({
      decision: { verdict: 'allow' },
      wide: [entry],
    });
    expect(withAccepted(stateOf(['a.yaml']), [entry], FRAME).wide).toEqual([]);
    expect(withAccepted(stateOf([], ['a.yaml']), [entry], FRAME).fixed).toEqual([entry]);
  });

  it('gets its sources and keeps its date once all objects are checked', () => {
    expect(renewed(both, [entry], { ...LATER, isWhole: false }).entries).toEqual([entry]);
    expect(renewed(both, [entry], LATER)).toEqual({
      entries: ['a/web.yaml', 'b/web.yaml'].map((source) => ({ ...entry, source })),
      ...{ added: [], removed: [], left: [] },
    });
  });

  it('follows a move within one application, but not while its own file may still have the object', () => {
    const deliveredBy = [{ object: 'Application eu', stream: fileOf('eu.yaml') }];
    const now = { ...stateOf(['b.yaml']), sources: [{ ...fileOf('b.yaml'), deliveredBy }] };
    const entries = [{ ...entry, source: 'a.yaml (Application eu in eu.yaml)' }];
    expect(renewed(now, entries, LATER).entries).toEqual([
      { ...entry, source: 'b.yaml (Application eu in eu.yaml)' },
    ]);
    const partial = { ...now, isUnchecked: () => true };
    expect(withAccepted(partial, entries, FRAME)).toMatchObject({ decision: { verdict: 'deny' }, fixed: [] });
  });

  it('for an overlay that Flux delivers also applies when that overlay is checked alone', () => {
    const entries = [{ ...entry, source: 'apps/eu (Kustomization apps in eu.yaml)' }];
    expect(failing(withAccepted(stateOf(['apps/eu', 'apps/us']), entries, FRAME).decision.findings)).toEqual([
      'apps/us',
    ]);
  });
});

describe('a finding in fetched content', () => {
  it('is old in a new version of the same chart, but not in another chart', () => {
    const then = stateOf(['oci://registry.example/web:1.0.0']);
    const failingIn = (name: string) => {
      const now = stateOf([`oci://registry.example/${name}`]);
      return failing(inheritFromEarlierState(now.decision, now, then).findings);
    };
    expect([failingIn('web:1.1.0'), failingIn('db:1.0.0')]).toEqual([
      [],
      ['oci://registry.example/db:1.0.0'],
    ]);
  });
});
