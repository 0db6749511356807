// SPDX-License-Identifier: Apache-2.0
// The parts of `install` that need no cluster. The part `install` of the cluster suite runs the whole command.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { generateKeyPair } from '../../../attest/index.ts';
import { at } from '../../../base/json/fields.ts';
import { parseCommand } from '../../../cli/args.ts';
import { replicasProgress } from '../../../cli/install/cluster/pods.ts';
import { settingsOf } from '../../../cli/install/cluster/settings.ts';
import { setServer } from '../../../cli/install/entries.ts';
import { install } from '../../../cli/install/install.ts';
import { localAddress } from '../../../cli/install/local/address.ts';
import { settleEntries } from '../../../cli/install/survey/proposal.ts';
import type { Survey } from '../../../cli/install/survey/result.ts';
import type { Project } from '../../../engine/config/project.ts';
import type { ServerSettings } from '../../../engine/config/server.ts';
import { describeDeliveryStatement } from '../../../engine/record/outcome.ts';
import { projectStatement } from '../../../engine/record/project_change.ts';
import type { ApiRequest, ClusterApi } from '../../../kube/index.ts';
import { editProject } from '../../../project/edit.ts';
import { worldOf } from '../world.ts';

const folder = mkdtempSync(join(tmpdir(), 'countersign-install-'));
afterAll(() => rmSync(folder, { recursive: true }));
const argsOf = (...argv: string[]) => parseCommand(install, argv);
const logOf = (rawBytes: string) => ({ mediaType: 'root', tlogs: [{ publicKey: { rawBytes } }] });

describe('the address of a local server', () => {
  const interfaces = [
    { address: '127.0.0.1', cidr: '127.0.0.1/8', internal: true },
    { address: '172.18.0.1', cidr: '172.18.0.1/16', internal: false },
  ];
  const node = (name: string, providerID: string, address: string) => ({
    metadata: { name },
    spec: { providerID },
    status: { addresses: [{ type: 'InternalIP', address }] },
  });
  const server = 'https://127.0.0.1:6443';

  it.each([
    ['an API server on this machine', [], '127.0.0.1', '127.0.0.1'],
    [
      'kind on Linux',
      [node('kind-control-plane', 'kind://docker/kind/a', '172.18.0.2')],
      '172.18.0.1',
      '172.18.0.1',
    ],
    [
      'k3d in a virtual machine',
      [node('k3d-dev-server-0', 'k3s://a', '172.19.0.2')],
      'host.docker.internal',
      '127.0.0.1',
    ],
    [
      'kind with Podman',
      [node('a', 'kind://podman/kind/a', '10.89.0.2')],
      'host.containers.internal',
      '127.0.0.1',
    ],
  ])('is found for %s', (_, nodes, called, listen) => {
    expect(localAddress(undefined, { server, nodes }, interfaces)).toEqual({ called, listen });
  });

  it('must be named for a cluster elsewhere', () => {
    const cluster = { server: 'https://cluster.example', nodes: [] };
    expect(() => localAddress(undefined, cluster, interfaces)).toThrow(
      'does not seem to run on this machine',
    );
    expect(localAddress('laptop.example', cluster, interfaces)).toEqual({
      called: 'laptop.example',
      listen: '0.0.0.0',
    });
  });
});

describe('the flags of a second run', () => {
  it('add to those of the first, and keep the password out of the settings', () => {
    const first = settingsOf(
      argsOf('--image=a:1', '--url=https://a.example', '--set=a=1', '--postgres=postgres://u:p%40ss@db/x'),
      undefined,
    );
    expect(first.password).toBe('p@ss');
    expect(settingsOf(argsOf('--url=none', '--set=b=2', '--replicas=3'), first.settings)).toEqual({
      settings: {
        ...{
          image: 'a:1',
          isBehindProxy: false,
          replicas: 3,
          postgres: 'postgres://u@db/x',
          hasPassword: true,
        },
        values: ['a=1', 'b=2'].map((text) => ({ kind: 'set', name: `--set ${text}`, text })),
      },
    });
  });

  it('cannot replace the Project by a value of the chart', () => {
    expect(() => settingsOf(argsOf('--image=a:1', '--set=a=1,project=x'), undefined)).toThrow(
      'install sets the value "project"',
    );
  });
});

describe('a week of warnings', () => {
  const survey = (isInForce: boolean): Survey => ({
    ...{
      tools: [],
      deliverers: [],
      operators: { derived: [], unknown: [] },
      namespaces: [],
      missing: [],
      custom: [],
    },
    occupied: [
      {
        environment: { name: 'production', tier: 'production', packs: [] },
        namespaces: ['shop'],
        isInForce,
        workloads: 1,
        failures: [],
      },
    ],
  });
  const until = (denyFrom: string) => [{ environment: 'production', key: 'enforceRecord', denyFrom }];

  it.each([
    ['starts after Enter', [], '', false, until('2026-12-01')],
    ['does not start after "n"', [], 'n', false, []],
    ['starts with --yes', ['--yes'], undefined, false, until('2026-12-01')],
    ['follows --warn-days', ['--warn-days=1'], undefined, true, until('2026-11-25')],
    ['does not weaken an environment in force, even with --yes', ['--yes'], undefined, true, []],
  ])('%s', async (_, argv, answer, isInForce, warnings) => {
    const io = worldOf({ inIsTerminal: answer !== undefined, stdinLine: async () => answer });
    expect(await settleEntries(survey(isInForce), { args: argsOf(...argv), io })).toEqual({
      deliverers: [],
      derived: [],
      warnings,
    });
  });

  it('is not proposed again after a removal, even with --yes', async () => {
    const occupied = survey(false).occupied.map((one) => ({ ...one, wasProtected: true }));
    const run = { args: argsOf('--yes'), io: worldOf() };
    expect((await settleEntries({ ...survey(false), occupied }, run)).warnings).toEqual([]);
  });

  it('is never decided by silence', async () => {
    await expect(settleEntries(survey(false), { args: argsOf(), io: worldOf() })).rejects.toThrow(
      'nobody is there to answer',
    );
  });
});

describe('the key "server"', () => {
  it('gets an entry for each cluster, and changes only in the fields that differ', () => {
    const file = join(folder, 'countersign.yaml');
    const environments = ['a', 'b'].map(
      (name) => `  - {name: ${name}, tier: production, cluster: ${name}, packs: [{name: pss-baseline}]}\n`,
    );
    writeFileSync(
      file,
      `apiVersion: countersign.dev/v1alpha1\nkind: Project\nenvironments:\n${environments.join('')}`,
    );
    const set = (server: ServerSettings): Project => {
      const { project } = editProject(file, () => undefined);
      const edit = editProject(file, (document) => setServer(document, project, server));
      writeFileSync(file, edit.after);
      return edit.project;
    };
    const serverOf = (cluster: string) => ({
      cluster,
      service: 'x/y',
      key: generateKeyPair().publicKeyPem,
      log: logOf(cluster),
    });
    const [a, b] = [serverOf('a'), serverOf('b')];
    expect(set({ ...a, url: 'https://a.example' }).server).toEqual({ ...a, url: 'https://a.example' });
    set(b);
    expect(set({ ...a, uid: '1' }).server).toEqual([{ ...a, uid: '1' }, b]);
  });
});

describe('a pod that is not done', () => {
  const report = (fields: object): string =>
    Buffer.from(JSON.stringify({ pod: 'uid', key: 'k', log: logOf('l'), notReady: [], ...fields })).toString(
      'base64',
    );
  const waiting = (reason: string, more = {}) => ({
    containerStatuses: [
      { name: 'countersign', state: { waiting: { reason, message: 'not found' } }, ...more },
    ],
  });
  const READY = { conditions: [{ type: 'Ready', status: 'True' }] };

  async function look(status: object, reported: object, hash = 'new') {
    const writes: string[] = [];
    const metadata = { name: 'countersign-0', uid: 'uid', labels: { 'controller-revision-hash': hash } };
    const ask = async ({ method, path }: ApiRequest) => {
      if (method !== undefined) writes.push(method);
      const value = path.includes('/statefulsets/')
        ? { spec: { replicas: 1 }, status: { updateRevision: 'new' } }
        : { metadata, status, data: { 'report-countersign-0': report(reported) } };
      return { status: 200, value, bytes: new Uint8Array() };
    };
    const api: ClusterApi = {
      server: '',
      ask,
      get: async () => undefined,
      lines: async function* () {},
      close: () => undefined,
    };
    const progress = await replicasProgress(api, 'countersign', 'r2');
    return [at(progress, 'waiting'), at(progress, 'isHopeless') === true, writes];
  }

  it.each([
    [waiting('ImagePullBackOff'), {}, 'cannot get its image (ImagePullBackOff): not found', true],
    [
      waiting('CrashLoopBackOff', { restartCount: 3, lastState: { terminated: { reason: 'OOMKilled' } } }),
      {},
      'is in CrashLoopBackOff: OOMKilled',
      true,
    ],
    [READY, { revision: 'r1' }, 'has not loaded the new Project yet', false],
    [READY, { revision: 'r2', pod: 'earlier' }, 'is starting', false],
    [
      READY,
      { revision: 'r1', refused: { revision: 'r2', message: 'no such pack' } },
      'cannot load the Project: no such pack',
      true,
    ],
  ])('has its cause named (%#)', async (status, reported, cause, isHopeless) => {
    expect(await look(status, reported)).toEqual([`pod countersign-0 ${cause}`, isHopeless, ['PATCH']]);
  });

  it('is deleted if it is outdated and broken, but not while it serves', async () => {
    const replaced = ['pod countersign-0 is being replaced', false];
    expect(await look(waiting('ImagePullBackOff'), {}, 'old')).toEqual([...replaced, ['DELETE']]);
    expect(await look(READY, {}, 'old')).toEqual([...replaced, []]);
  });
});

describe('the statement about a Project', () => {
  const project = (digest: string, approver: string, key: string, cluster?: string): Project => ({
    ...{ digest: digest.repeat(64), unmapped: 'warn', policies: [] },
    environments: [
      {
        ...{
          name: 'production',
          tier: 'production',
          packs: [],
          require: ['record'],
          ...(cluster && { cluster }),
        },
        approvals: [{ role: 'approver', count: 1, from: ['leads'] }],
        deployers: [approver === 'bob' ? 'alice' : { issuer: 'gitlab', project: 'shop/web' }],
      },
    ],
    people: [
      { name: approver, groups: ['leads'] },
      { name: 'alice', keys: ['alice'] },
    ],
    trust: { keys: [{ name: 'alice', publicKey: `ssh-ed25519 ${key}` }] },
  });
  const stated = (one: Project, earlier?: unknown): unknown =>
    JSON.parse(projectStatement(one, at(earlier, 'predicate'), new Date(0)));
  const first = stated(project('a', 'bob', 'AAAA'));

  it('names each approver, deployer and key that was added or removed', () => {
    expect(at(stated(project('b', 'eve', 'BBBB'), first), 'predicate', 'changes')).toEqual([
      '+ approver eve in production',
      '+ deployer gitlab:shop/web in production',
      expect.stringMatching(/^\+ key SHA256:\S{43} of alice$/),
      '- approver bob in production',
      '- deployer alice in production',
      '- key SHA256:cJ6AyISHokEeHuTfufIqhhSS0gxHZRUMDHlKvXD4FHw of alice',
    ]);
  });

  it('is described in one sentence', () => {
    const malformed = { predicateType: at(first, 'predicateType'), predicate: {} };
    expect(
      [first, stated(project('b', 'bob', 'AAAA', 'eu'), first), malformed].map(describeDeliveryStatement),
    ).toEqual([
      'the first Project aaaaaaaaaaaa came into force',
      'the Project bbbbbbbbbbbb replaced aaaaaaaaaaaa: the same people and keys, in cluster "eu"',
      undefined,
    ]);
  });
});
