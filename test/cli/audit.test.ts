// SPDX-License-Identifier: Apache-2.0
// What runs in a cluster, audited. The API server is one that answers as Kubernetes documents it: typed lists whose items name no kind, in
// pages; the cluster suite audits a real one.
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { generateKeyPair, openLedger } from '../../attest/index.ts';
import { readDecision } from '../../engine/record/predicate.ts';
import { unproved } from '../expect.ts';
import { CA, TLS } from '../webhook/harness.ts';
import { countersign, type Outcome } from './world.ts';

jest.setTimeout(120_000);
const folder = mkdtempSync(join(tmpdir(), 'countersign-audit-'));
const at = (name: string): string => join(folder, name);

/** Answers by path; a function is asked each time. */
let answers: Record<string, object | (() => readonly [number, object])>;
const asked: string[] = [];
let server: Server;

const podOf = (name: string, isPrivileged = false): object => ({
  metadata: { name, namespace: 'shop', uid: name, managedFields: [{ manager: 'kubectl' }] },
  spec: {
    containers: [{ name: 'a', image: 'r.example/a:1', securityContext: { privileged: isPrivileged } }],
  },
  status: { phase: 'Running' },
});
const list = (kind: string, items: readonly object[], more = ''): object => ({
  kind: `${kind}List`,
  apiVersion: 'v1',
  metadata: { resourceVersion: '7', ...(more === '' ? {} : { continue: more }) },
  items,
});
const RESOURCES = { pods: true, services: true, configmaps: true, persistentvolumes: false };
const PODS = '/api/v1/namespaces/shop/pods?limit=500';

beforeAll(async () => {
  server = createServer(TLS, (request, response) => {
    const path = request.url ?? '';
    asked.push(`${request.method} ${path}`);
    const isKnown = request.headers.authorization === 'Bearer TESTtoken';
    const found = answers[path];
    const [status, body] = !isKnown
      ? ([401, { message: 'Unauthorized' }] as const)
      : typeof found === 'function'
        ? found()
        : found === undefined
          ? ([404, {}] as const)
          : ([200, found] as const);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port }: AddressInfo = Object(server.address());
  const cluster = {
    server: `https://127.0.0.1:${port}/`,
    'certificate-authority-data': Buffer.from(CA).toString('base64'),
  };
  const config = (more: object, token = 'TESTtoken'): string =>
    JSON.stringify({
      ...{ apiVersion: 'v1', kind: 'Config', 'current-context': 'test' },
      clusters: [{ name: 'test', cluster: { ...cluster, ...more } }],
      users: [{ name: 'admin', user: { token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
    });
  writeFileSync(at('kubeconfig'), config({}));
  writeFileSync(at('stranger'), config({}, 'other'));
  writeFileSync(at('blind'), config({ 'insecure-skip-tls-verify': true }));
  writeFileSync(at('foreign'), config({ 'certificate-authority-data': undefined }));
  writeFileSync(at('key.pem'), generateKeyPair().privateKeyPem, { mode: 0o600 });
  writeFileSync(
    at('policy.rego'),
    'package main\n\ndeny contains msg if {\n\tinput.spec.containers[_].securityContext.privileged\n\tmsg := "privileged"\n}\n',
  );
  writeFileSync(
    at('countersign.yaml'),
    'apiVersion: countersign.dev/v1alpha1\nkind: Project\nenvironments: [{name: live, tier: testing, namespaces: [shop]}]\npolicies: [{path: policy.rego}]\nledger: {directory: state}\n',
  );
});
beforeEach(() => {
  asked.length = 0;
  answers = {
    '/api/v1': {
      resources: Object.entries(RESOURCES).map(([name, namespaced]) => ({ name, namespaced })),
    },
    '/api/v1/namespaces/shop/services?limit=500': list('Service', []),
    '/api/v1/namespaces/shop/configmaps?limit=500': list('ConfigMap', []),
    [PODS]: list('Pod', [podOf('web')], 'next'),
    [`${PODS}&continue=next`]: list('Pod', [podOf('bad', true)]),
  };
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
  rmSync(folder, { recursive: true, force: true });
});

const audit = (...argv: string[]): Promise<Outcome> =>
  countersign([
    ...['audit', '--project', at('countersign.yaml'), '--env', 'live'],
    ...(argv.includes('--kubeconfig') ? [] : ['--kubeconfig', at('kubeconfig')]),
    ...argv,
  ]);

describe('an audit', () => {
  it('evaluates running objects page by page, and only reads', async () => {
    const { exit, out, err } = await audit();
    expect({ exit, err }).toEqual({ exit: 1, err: '' });
    expect(out).toBe(
      'namespace shop:\nfail: privileged [main.deny]\n    /Pod/shop/bad\ndenied: 1 failure, 0 warnings in 2 objects, 1 rule\n',
    );
    expect(asked.filter((one) => !one.startsWith('GET '))).toEqual([]);
  });

  it('says that drift was not checked, and refuses a source of drift that is idle or unreadable', async () => {
    const project = readFileSync(at('countersign.yaml'), 'utf8')
      .replace('[shop]}]', '[shop], require: [policy, record]}]\nrecordSources: [{ledger: own}]')
      .replace('directory: state', 'directory: none');
    writeFileSync(at('protected.yaml'), project);
    answers[PODS] = list('Pod', [podOf('web')]);
    const guarded = (...argv: string[]): Promise<Outcome> =>
      countersign([
        'audit',
        '--env',
        'live',
        '--kubeconfig',
        at('kubeconfig'),
        '--project',
        at('protected.yaml'),
        ...argv,
      ]);
    const unread = `warning: cannot read the record source "own ledger": cannot read "${at('none/changes')}": no such file or folder`;
    expect(await guarded()).toMatchObject({
      exit: 0,
      err: `${unread}\nwarning: drift was not checked: there is no ledger with the statements of the webhook here; name the webhook's ledger with --state DIR or --ledger URL, or its web UI with --server URL\n`,
    });
    const outcomes = [
      await guarded('--fail-on', 'warn'),
      await guarded('--state', at('misspelt')),
      await audit('--state', at('state')),
    ];
    expect(outcomes.map(({ exit }) => exit)).toEqual([1, 5, 2]);
    // The ledger of a flag can be read, but no server has written to it.
    const ledger = openLedger({ directory: at('silent'), now: () => new Date(0), create: true });
    const named = {
      service: 'countersign/countersign',
      key: generateKeyPair().publicKeyPem,
      log: ledger.trustedRoot(),
    };
    await ledger.close();
    expect(await guarded('--state', at('silent'))).toMatchObject({
      exit: 5,
      err: expect.stringContaining('warning: drift was not checked: '),
    });
    // The Project names a server that this user cannot ask.
    writeFileSync(
      at('protected.yaml'),
      `${project.replace('recordSources: [{ledger: own}]', '')}server: ${JSON.stringify(named)}\n`,
    );
    expect(await guarded()).toMatchObject({
      exit: 5,
      err: expect.stringContaining('warning: drift was not checked: '),
    });
  });

  it('requires --cluster if the environment belongs to a cluster', async () => {
    const project = readFileSync(at('countersign.yaml'), 'utf8').replace(
      'tier: testing',
      'tier: testing, cluster: eu-1',
    );
    writeFileSync(at('clusters.yaml'), project);
    const asked = (...argv: string[]): Promise<Outcome> =>
      countersign(['audit', '--env', 'live', '--kubeconfig', at('kubeconfig'), ...argv]);
    expect(await asked('--project', at('clusters.yaml'), '--cluster', 'eu-1')).toMatchObject({
      exit: 1,
      err: '',
    });
    for (const [file = '', ...argv] of [
      ['clusters.yaml'],
      ['clusters.yaml', '--cluster', 'us-1'],
      ['countersign.yaml', '--cluster', 'eu-1'],
    ])
      expect(await asked('--project', at(file), ...argv)).toMatchObject({ exit: 2, out: '' });
  });

  it("leaves out Kubernetes' own roles with a note, unless --all-roles is given", async () => {
    const base = '/apis/rbac.authorization.k8s.io';
    const roles = ['extension-apiserver-authentication-reader', 'mine'].map((name) => ({
      metadata: { name, namespace: 'kube-system' },
    }));
    answers = {
      '/api/v1': { resources: [] },
      [base]: { preferredVersion: { groupVersion: 'rbac.authorization.k8s.io/v1' } },
      [`${base}/v1`]: { resources: [{ name: 'roles', kind: 'Role', namespaced: true }] },
      [`${base}/v1/namespaces/kube-system/roles?limit=500`]: {
        ...list('Role', roles),
        apiVersion: 'rbac.authorization.k8s.io/v1',
      },
    };
    expect(await audit('--namespaces', 'kube-system')).toMatchObject({
      out: expect.stringContaining('1 object,'),
      err: "note: not audited in kube-system: Kubernetes' own roles and bindings (1); --all-roles includes them\n",
    });
    expect(await audit('--namespaces', 'kube-system', '--all-roles')).toMatchObject({
      out: expect.stringContaining('2 objects,'),
      err: '',
    });
  });

  it('records each decision as an audit decision', async () => {
    answers[PODS] = list('Pod', [podOf('web')]);
    const { exit, out } = await audit('--format', 'json', '--record', at('records'), '--key', at('key.pem'));
    expect(exit).toBe(0);
    expect(JSON.parse(out)).toMatchObject([{ phase: 'audit', verdict: 'allow', environment: 'live' }]);
    expect(readdirSync(at('records'))).toEqual(['shop.json', 'shop.json.set.txt']);
    const { dsseEnvelope } = JSON.parse(readFileSync(at('records/shop.json'), 'utf8'));
    const decision = readDecision(Buffer.from(dsseEnvelope.payload, 'base64'));
    expect(decision).toMatchObject({ phase: 'audit', verdict: 'allow', inputs: { replayable: true } });
    const replayed = await countersign([
      ...['replay', at('records/shop.json'), '--project', at('countersign.yaml')],
    ]);
    expect(replayed).toMatchObject({ exit: 0 });
  });

  it('writes records that permit no change, because they have no approvals and no expiry', async () => {
    const trust = ['--trust', at('state/trust.json')];
    const { exit, out } = await countersign(['verify', 'record', at('records/shop.json'), ...trust]);
    expect({ exit, said: out.split('\n').at(-2) }).toEqual({
      exit: 1,
      said: `${at('records/shop.json')}: the record holds, but it is from an audit, which said allow: it permits no change`,
    });
    const summaries = await countersign([
      ...['records', 'export', '--vsa', '--key', at('key.pem'), '--project', at('countersign.yaml')],
    ]);
    expect(summaries).toEqual({ exit: 0, out: '', err: 'note: exported 0 summaries\n' });
  });

  it('starts a listing again if it has expired', async () => {
    let late = true;
    answers[`${PODS}&continue=next`] = () => {
      const answer = late ? ([410, { message: 'too old' }] as const) : ([200, list('Pod', [])] as const);
      late = false;
      return answer;
    };
    expect(await audit()).toMatchObject({ exit: 0 });
  });

  it('requests fewer objects at once if a page is too large', async () => {
    const mapOf = (size: number): object => ({
      metadata: { name: 'large', namespace: 'shop' },
      data: { text: 'x'.repeat(size) },
    });
    const path = '/api/v1/namespaces/shop/configmaps?limit=';
    const large = list('ConfigMap', [mapOf(33 * 2 ** 20)]);
    Object.assign(answers, { [`${path}500`]: large, [`${path}125`]: large });
    answers[`${path}31`] = list('ConfigMap', [mapOf(9)], 'more');
    answers[`${path}31&continue=more`] = list('ConfigMap', [mapOf(7)]);
    const { out, err } = await audit('--without', 'pods');
    expect({ err, said: out.split('\n').at(-2) }).toEqual({
      err: 'note: not audited: pods\n',
      said: 'allowed: 0 failures, 0 warnings in 2 objects, 1 rule',
    });
  });

  it.each<[string, string[], number, string]>([
    ['nothing runs', [], 3, '[INPUT_EMPTY]'],
    ['a list is refused', [], 5, 'pods is forbidden'],
    ['an answer is none', [], 5, '[CLUSTER_UNAVAILABLE]'],
    ['the cluster does not know the user', ['--kubeconfig', at('stranger')], 5, '[CLUSTER_REFUSED]'],
    ['the certificate is not to be verified', ['--kubeconfig', at('blind')], 5, '[CLUSTER_CONFIG]'],
    ['there is no such context', ['--context', 'other'], 5, 'it has no context "other"'],
    ['there is no such resource', ['--without', 'pod'], 2, '[CLUSTER_RESOURCE]'],
    [
      'a file stands where records are to be',
      ['--record', at('key.pem'), '--key', at('key.pem')],
      2,
      'cannot be created: it already exists',
    ],
  ])('ends with an error if %s', async (what, argv, exit, message) => {
    if (what === 'nothing runs') answers[PODS] = list('Pod', []);
    if (what === 'a list is refused') answers[PODS] = () => [403, { message: 'pods is forbidden' }];
    if (what === 'an answer is none') answers[PODS] = () => [200, [] as object];
    const outcome = await audit(...argv);
    expect(outcome).toMatchObject({ exit, out: '' });
    expect(outcome.err).toContain(message);
  });

  it('sends its token only to a server with a verified certificate, even if Node is told to accept any', async () => {
    await unproved(async () => {
      const { exit, out, err } = await audit('--kubeconfig', at('foreign'));
      expect({ exit, out }).toEqual({ exit: 5, out: '' });
      expect(err).toMatch(/does not answer: \w*(?:CERT|VERIFY)\w* \[CLUSTER_UNAVAILABLE\]/);
      expect(await audit()).toMatchObject({ exit: 1 });
    });
  });

  it('leaves out the named resources, and says so', async () => {
    answers['/api/v1/namespaces/shop/configmaps?limit=500'] = () => [403, {}];
    expect(await audit()).toMatchObject({ exit: 5 });
    const { exit, err } = await audit('--without', 'configmaps');
    expect({ exit, err }).toEqual({ exit: 1, err: 'note: not audited: configmaps\n' });
  });
});
