// SPDX-License-Identifier: Apache-2.0
// The cases of the examination of a protected cluster that the cluster suite does not set up.
import { describe, expect, it } from '@jest/globals';
import { checkBootstrapCycles } from '../../webhook/doctor/bypasses/cycles.ts';
import { checkEnrolment } from '../../webhook/doctor/bypasses/enrolment.ts';
import { listBypassHolders } from '../../webhook/doctor/bypasses/holders.ts';
import { bypassesIn } from '../../webhook/doctor/bypasses/powers.ts';
import { rateSourceAges } from '../../webhook/doctor/bypasses/sources.ts';
import { checkSharedLedger } from '../../webhook/doctor/bypasses/timeline.ts';

const PROJECT = { environments: [], policies: [], unmapped: 'deny', digest: '' } as const;
const POWERS = bypassesIn({
  configuration: 'countersign',
  own: 'gate',
  exempt: ['kube-system', 'gate', 'cni'],
  protected: ['shop'],
  trusted: ['kube-system', 'flux-system'],
  readsLabels: true,
  lists: [{ namespace: 'lists', name: 'live' }],
});
const answering = (value: unknown) => ({
  ask: async () => ({ status: 200, value, bytes: new Uint8Array() }),
});

/** The subjects that are not ok if one holder has one rule. */
function raisedBy(namespace: string, text: string, holder = 'eve', expected: readonly string[] = []): string {
  const [verb, path = '', name] = text.split(' ');
  const [resource, group = ''] = path.split('@');
  const rules = [{ verbs: [verb], resources: [resource], apiGroups: [group], resourceNames: name && [name] }];
  return listBypassHolders([{ holder, isGroup: false, binding: 'b', namespace, rules }], POWERS, expected)
    .flatMap(({ subject, result }) => (result === 'ok' ? [] : [`${result} ${subject}`]))
    .join(', ');
}

describe('the permissions that can bypass the webhook', () => {
  it.each([
    ['', '* *@*', 'warn administrators'],
    ['other', '* *@*', ''],
    ['', 'impersonate groups', 'warn impersonation'],
    ['', 'impersonate:user-info users@authentication.k8s.io', 'warn impersonation'],
    ['flux-system', 'impersonate serviceaccounts', 'warn impersonation'],
    ['shop', 'impersonate users', ''],
    ['', 'patch validatingwebhookconfigurations@admissionregistration.k8s.io countersign', 'warn admission'],
    ['', 'patch validatingwebhookconfigurations@admissionregistration.k8s.io other', ''],
    ['', 'create mutatingadmissionpolicies@admissionregistration.k8s.io', 'warn admission'],
    ['gate', 'update configmaps', 'warn server'],
    ['gate', 'get configmaps', ''],
    ['gate', 'patch statefulsets@apps', 'warn server, warn exempt'],
    ['gate', 'patch pods/ephemeralcontainers', 'warn server, warn exempt'],
    ['cni', 'create pods', 'warn exempt'],
    ['shop', 'create pods', ''],
    ['flux-system', 'create serviceaccounts/token', 'warn accounts'],
    ['', 'list secrets', 'warn server, warn accounts'],
    ['shop', 'bind clusterroles@rbac.authorization.k8s.io', 'warn escalation'],
    ['', 'get */proxy', 'warn kubelets'],
    ['', 'get nodes', ''],
    ['shop', 'create pods/exec', 'warn exec'],
    ['', 'update certificatesigningrequests/approval@certificates.k8s.io', 'warn certificates'],
    ['shop', 'patch namespaces', 'warn placement'],
    ['lists', 'update configmaps live', 'warn placement'],
  ])('are reported: in namespace %j, %j raises %j', (namespace, rule, raised) => {
    expect(raisedBy(namespace, rule)).toBe(raised);
  });

  it('cause no warning for an expected holder, and always fail if every user has them', () => {
    const holders = ['eve', 'system:authenticated'];
    expect(holders.map((holder) => raisedBy('', 'get nodes/proxy', holder, holders))).toEqual([
      '',
      'fail kubelets',
    ]);
  });
});

describe("doctor's check of a protected cluster", () => {
  it('tells an enrolled cluster from an unknown and a rebuilt one', () => {
    const project = { ...PROJECT, clusters: [{ name: 'eu', uid: 'a' }] };
    const results = [
      checkEnrolment(project, 'eu', 'a'),
      checkEnrolment(project, undefined, 'a'),
      checkEnrolment(project, 'us', 'a'),
      checkEnrolment(project, 'eu', 'b'),
    ];
    expect(results.map(({ result, details }) => [result, details?.[1]])).toEqual([
      ['ok', undefined],
      ['ok', undefined],
      ['fail', '  - {name: "us", uid: a}'],
      ['fail', '  - {name: "eu", uid: b}'],
    ]);
  });

  it('reads the age of each source from the metrics', () => {
    const series = (gauge: string, values: object): string[] =>
      Object.entries(values).map(
        ([source, value]) => `countersign_record_source_${gauge}{source="${source}"} ${value}`,
      );
    const metrics = [
      ...series('up', { a: 1, b: 0, c: 0, d: 0, e: 0 }),
      ...series('age_seconds', { a: 2.2, b: 40, c: 300, e: 70 }),
      ...series('blocking', { a: 0, e: 1 }),
    ].join('\n');
    expect(
      [...rateSourceAges(metrics), ...rateSourceAges('')].map(
        ({ result, message }) => `${result}: ${message}`,
      ),
    ).toEqual([
      'ok: the server read the record source "a" 2 s ago',
      'warn: the server read the record source "b" 40 s ago, and its last poll failed',
      'fail: the server read the record source "c" 300 s ago, so it misses new approvals and revocations',
      'fail: the server has never read the record source "d"',
      'fail: the server has not read the record source "e" for 70 s, so no new set starts',
      'warn: the server polls no record source',
    ]);
  });

  it.each([
    [1, [], []],
    [2, [], ['fail']],
    [2, ['--ledger=postgres://db/ledger'], ['ok']],
  ])('rates %d replicas with the arguments %j as %j', (count, args, results) => {
    const pods = Array.from({ length: count }, () => ({ spec: { containers: [{ args }] } }));
    expect(checkSharedLedger(pods, PROJECT).map(({ result }) => result)).toEqual(results);
  });

  it.each([
    [
      ['registry', 'flux-system'],
      ['fail', 'warn'],
    ],
    [['shop'], ['ok']],
  ])('finds cycles if %j are protected: %j', async (guarded, results) => {
    const api = answering({ items: [{ metadata: { namespace: 'registry', name: 'hub' } }] });
    const project = { ...PROJECT, recordSources: [{ oci: 'hub.registry.svc:5000/changes' }] };
    const found = await checkBootstrapCycles(api, project, {
      own: 'gate',
      protected: guarded,
      deliverers: ['flux-system'],
    });
    expect(found.map(({ result }) => result)).toEqual(results);
  });
});
