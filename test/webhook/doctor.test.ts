// SPDX-License-Identifier: Apache-2.0
// The cases that the cluster suite does not set up.

import { describe, expect, it } from '@jest/globals';
import { ClusterError } from '../../kube/error.ts';
import { checkCaBundle, checkRegistration, checkWebhookRules } from '../../webhook/doctor/configuration.ts';
import type { Diagnosis } from '../../webhook/doctor/index.ts';
import { checkNamespaceSelection } from '../../webhook/doctor/namespaces.ts';
import { probeWebhook } from '../../webhook/doctor/probe.ts';
import { checkReplicas, checkVolumes, namespacesOfAddress } from '../../webhook/doctor/server.ts';
import { namespaceLabels, STATUS_UPDATE } from '../../webhook/registration/configuration/conditions.ts';
import { buildConfiguration, webhookOf } from '../../webhook/registration/configuration/model.ts';
import type { StoredConfiguration } from '../../webhook/registration/stored.ts';
import { newCa } from '../../webhook/registration/tls/identity.ts';

const settings = { name: 'countersign', target: { url: 'https://gate.example' }, exempt: [], kinds: [] };
const wanted = buildConfiguration(settings, { kinds: [], namespaceLabels: [] }, []);
const WEBHOOK = webhookOf(wanted, '');

const stored = (change: object, caBundle = ''): StoredConfiguration => ({
  webhooks: [{ ...WEBHOOK, ...change }],
  caBundle,
  annotation: () => undefined,
  patch: async () => undefined,
});
const said = ({ result, message }: Diagnosis): string => `${result}: ${message}`;

describe("doctor's check of the webhook configuration", () => {
  it('fails if the configuration ignores failures', () => {
    expect(said(checkRegistration('a', stored({ failurePolicy: 'Ignore' })))).toBe(
      'fail: the ValidatingWebhookConfiguration "a" allows every request that the webhook does not answer',
    );
  });

  it('warns before the CA expires, and fails afterwards', async () => {
    const { certificatePem } = await newCa(new Date('2027-01-01'));
    expect(
      ['2036-10-01', '2036-10-03', '2037-01-01'].map((day) =>
        said(checkCaBundle(stored({}, certificatePem), new Date(day))),
      ),
    ).toEqual([
      'ok: the CA is valid until 2036-12-31',
      'warn: the CA expires on 2036-12-31',
      'fail: no certificate in the caBundle is valid today',
    ]);
    expect(said(checkCaBundle(stored({}, 'damaged'), new Date(0)))).toBe(
      'fail: the caBundle holds no certificate',
    );
  });

  it.each([
    [{}, 'ok: the rules and match conditions are current'],
    [
      { rules: WEBHOOK.rules.filter(({ apiGroups }) => apiGroups[0] !== 'batch') },
      'fail: the API server does not send cronjobs.batch, jobs.batch, so no rule evaluates them',
    ],
    [
      { rules: [{ apiGroups: ['*'], resources: ['*/*'], operations: ['*'] }] },
      'fail: the rules include events, leases, nodes, nodes/status, pods/binding, pods/status, secrets, which must never depend on the webhook',
    ],
    [
      { matchConditions: WEBHOOK.matchConditions.slice(1) },
      `warn: 1 of ${wanted.conditions.length} match conditions are missing or outdated, so some work of Kubernetes stops while the webhook is down`,
    ],
    [
      {
        objectSelector: { matchLabels: { a: 'b' } },
        matchConditions: [...WEBHOOK.matchConditions, { name: 'never', expression: 'false' }],
      },
      'fail: requests can pass unevaluated because of an objectSelector, the match condition "never", which this version does not write',
    ],
    [
      { matchConditions: [...WEBHOOK.matchConditions, STATUS_UPDATE, namespaceLabels(['a', 'b/c'], true)] },
      'ok: the rules and match conditions are current',
    ],
  ])('compares the rules (%#)', (change, result) => {
    expect(checkWebhookRules(stored(change), wanted).map(said)).toEqual([result]);
  });

  it("fails if the webhook's own namespace is evaluated, and warns of namespaces that are denied", () => {
    const project = { environments: [], policies: [], unmapped: 'deny', digest: '' } as const;
    const all = ['gate', 'kube-public'];
    expect(checkNamespaceSelection({ all, evaluated: new Set(all), own: 'gate', project }).map(said)).toEqual(
      [
        'fail: the webhook evaluates gate, so the cluster cannot bring the webhook back',
        'warn: every change is denied in namespaces without an environment: gate',
      ],
    );
  });
});

describe("doctor's check of the admission path", () => {
  it.each([
    [403, 'admission webhook "admit.countersign.dev" denied the request: no', 'ok'],
    [403, undefined, 'ok'],
    [500, 'admission webhook "admit.countersign.dev" denied the request: NOT_READY', 'fail'],
    [500, 'failed calling webhook "other.example"', 'unknown'],
  ])('reads HTTP %d %j as %s', async (status, message, result) => {
    const text = `the API server refused "/": HTTP ${status}${message === undefined ? '' : `: ${JSON.stringify(message)}`}`;
    const ask = () => Promise.reject(new ClusterError('CLUSTER_REFUSED', text));
    expect((await probeWebhook({ ask }, WEBHOOK, 'default')).result).toBe(result);
  });

  it('names the client certificate if the webhook refuses the API server', async () => {
    const why =
      'failed calling webhook "admit.countersign.dev": the server has asked for the client to provide credentials';
    const text = `the API server did not answer "/": HTTP 500: ${JSON.stringify(why)}`;
    const ask = () => Promise.reject(new ClusterError('CLUSTER_UNAVAILABLE', text));
    expect(await probeWebhook({ ask }, WEBHOOK, 'default')).toMatchObject({
      result: 'fail',
      hint: expect.stringContaining('the API server must send a client certificate'),
    });
  });

  it('reports unknown for a dry run that another match condition may have let pass', async () => {
    const ask = async () => ({ status: 201, value: {}, bytes: new Uint8Array() });
    const webhook = { ...WEBHOOK, matchConditions: [{ name: 'never', expression: 'false' }] };
    expect((await probeWebhook({ ask }, webhook, 'default')).result).toBe('unknown');
  });

  it.each([
    [['a'], 'warn'],
    [['a', 'b'], 'ok'],
    [['a', 'c'], 'fail'],
  ])('rates replicas with the volume claims %j as %s', async (claims, result) => {
    const items = ['a', 'b'].map((name) => ({ metadata: { name }, status: { phase: 'Bound' } }));
    const ask = async () => ({ status: 200, value: { items }, bytes: new Uint8Array() });
    const pods = claims.map((claimName) => ({
      spec: { volumes: [{ persistentVolumeClaim: { claimName } }] },
    }));
    expect((await checkVolumes({ ask }, 'gate', pods)).map((one) => one.result)).toEqual([result]);
  });

  const pod = (nodeName: string, status = 'True') => ({
    spec: { nodeName },
    status: { conditions: [{ type: 'Ready', status }] },
  });

  it.each([
    [undefined, 'fail: the service a/b is missing'],
    [[pod('one', 'False')], 'fail: the service a/b has no ready pod'],
    [[pod('one'), pod('two', 'False')], 'warn: only 1 of 2 replicas are ready'],
    [[pod('one'), pod('one')], 'warn: all 2 replicas run on one node'],
    [[pod('one'), pod('two')], 'ok: 2 replicas are ready on 2 nodes'],
  ])('counts the replicas (%#)', (pods, result) => {
    expect(said(checkReplicas(pods, 'a/b'))).toBe(result);
  });

  it.each([
    ['db', 'gate'],
    ['db.data', 'data'],
    ['db-0.db.data.svc.cluster.local.:5432', 'data'],
    ['192.0.2.7', 'data'],
    ['db.example.org', undefined],
    ['db.example.org:5432,db.data:5433,db', 'data,gate'],
  ])('finds the database %s in %s', async (host, namespace) => {
    const items = [
      { metadata: { namespace: 'gate', name: 'db' } },
      { metadata: { namespace: 'data', name: 'db' }, spec: { clusterIPs: ['192.0.2.7'] } },
    ];
    const ask = async () => ({ status: 200, value: { items }, bytes: new Uint8Array() });
    expect(await namespacesOfAddress({ ask }, `postgres://user@${host}/ledger`, 'gate')).toEqual(
      namespace?.split(',') ?? [],
    );
  });
});
