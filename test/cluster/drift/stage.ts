// SPDX-License-Identifier: Apache-2.0
// A whole cluster with the chart's roles, and a server that runs as the chart's account and protects the namespaces `shop` and `tight`.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { CHART } from '../../../scripts/manifests.ts';
import { AUDIENCE, GITLAB_JOB, ISSUER, jwksOf, providerKey, sign } from '../../attest/tokens/provider.ts';
import { serviceAccount } from '../accounts.ts';
import type { Access } from '../api.ts';
import { helmOf } from '../chart/scene.ts';
import { readRecords } from '../checks/records.ts';
import { expectSame } from '../checks/tally.ts';
import type { Approved } from '../delivery/office.ts';
import { type Scene, startScene } from '../delivery/scene.ts';
import { allowed } from '../healing/scene.ts';
import type { PartSetting } from '../part.ts';
import { freePort } from '../process.ts';
import { openTerminal, runCommand } from '../script.ts';
import { startWholeCluster, type WholeCluster } from '../whole.ts';
import { createNamespace } from '../workloads.ts';
import { BEFORE, ENVIRONMENT, GROUP, listOf, PROJECT } from './objects.ts';
import { type Statements, statementsIn } from './statements.ts';

export interface Stage {
  readonly cluster: WholeCluster;
  readonly scene: Scene;
  /** The webhook's port. */
  readonly webhook: Access;
  /** The address of the web UI, and an id token that may read it. */
  readonly ui: { readonly url: string; readonly token: string };
  /** Runs one check. A text that it returns is printed as a remark. */
  check(text: string, attempt: () => Promise<unknown>): Promise<void>;
  /** Has the objects approved as an application, and waits until the server knows the set. */
  release(application: string, objects: readonly object[], deletes?: readonly object[]): Promise<Approved>;
  /** Runs `kubectl apply`, which must succeed. */
  apply(objects: readonly object[], user?: string): Promise<unknown>;
  statements(): Promise<Statements>;
  /** Waits until a value that is taken from the server's statements is the wanted one. */
  signs(what: string, take: (statements: Statements) => unknown, wanted: unknown): Promise<void>;
  /** Runs a command line in the folder of the Project. */
  shell(command: string): Promise<{ code: unknown; output: string }>;
  /** Stops the server, and starts it again with the same state folder. */
  restart(): Promise<void>;
  stop(): Promise<unknown>;
}

const VALUES = {
  image: { repository: 'registry.example/countersign', tag: '1' },
  warnOnly: false,
  audit: { everySeconds: 0 },
  owners: { resources: [{ apiGroups: [GROUP], resources: ['widgets'] }] },
  readBack: { resources: [{ apiGroups: [GROUP], resources: ['widgets', 'gadgets'] }] },
  project: stringify({
    ...{ apiVersion: 'countersign.dev/v1alpha1', kind: 'Project' },
    environments: [
      { name: 'production', require: ['record'], namespaces: ENVIRONMENT.namespaces, clusterScoped: true },
    ],
  }),
};

/** Asks until the answer is the wanted one. After a minute, it fails with the last answer. */
export async function becomes(what: string, ask: () => Promise<unknown>, wanted: unknown): Promise<void> {
  const end = performance.now() + 60_000;
  let answer = await ask();
  for (; !isDeepStrictEqual(answer, wanted) && performance.now() < end; answer = await ask())
    await sleep(300);
  if (!isDeepStrictEqual(answer, wanted)) expectSame(what, answer, wanted);
}

export async function openStage(setting: PartSetting): Promise<Stage> {
  const { programs, directory, tally } = setting;
  const people = ['alice', 'flux', ...PROJECT.derived.map(({ user }) => user)];
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'), {
    people,
    nodeGraceSeconds: 120,
  });
  const { access: admin, auditLog } = cluster;
  const apply: Stage['apply'] = (objects, user = 'alice') =>
    allowed(cluster.person(user), 'shop', ['apply', '--namespace=', '-f', '-'], listOf(objects));
  await Promise.all(['countersign', ...ENVIRONMENT.namespaces].map((name) => createNamespace(admin, name)));
  const values = join(directory, 'values.json');
  writeFileSync(values, JSON.stringify(VALUES));
  const helm = helmOf(programs.helm, { admin, auditLog, directory, tally }, 'countersign');
  await Promise.all([apply(BEFORE), helm('install', CHART, '--values', values)]);
  const { kubeconfig } = await serviceAccount(admin, 'countersign', 'countersign');
  const [issuerKey, uiPort] = await Promise.all([providerKey('one', 'ES256'), freePort()]);
  writeFileSync(join(directory, 'jwks.json'), jwksOf(issuerKey.jwk));
  const scene = await startScene({ ...admin, kubeconfig }, directory, {
    project: {
      ...PROJECT,
      issuers: [
        { name: 'ci', issuer: ISSUER, audience: AUDIENCE, kind: 'gitlab', jwks: { file: '../jwks.json' } },
      ],
      ui: { jobs: [{ issuer: 'ci', subjects: ['shop'], environments: ['production'] }] },
    },
    environment: ENVIRONMENT,
    flags: ['--ui-listen', String(uiPort)],
  });
  const { state } = scene.settings;
  const now = Math.floor(Date.now() / 1000);
  const token = await sign(issuerKey, {
    ...GITLAB_JOB,
    iss: ISSUER,
    sub: 'shop',
    aud: AUDIENCE,
    iat: now - 5,
    exp: now + 900,
  });
  const terminal = openTerminal(setting, {
    cwd: scene.office.folder,
    env: { KUBECONFIG: admin.kubeconfig, STATE: state },
  });
  const statements = async (): Promise<Statements> => statementsIn(await readRecords(state));
  let { running } = scene.serve;
  return {
    ...{ cluster, scene, apply, statements },
    webhook: {
      ...admin,
      url: scene.serve.url,
      ca: readFileSync(join(state, 'ca.pem'), 'utf8'),
      token: 'none',
    },
    ui: { url: `http://127.0.0.1:${uiPort}`, token },
    check: (text, attempt) =>
      tally.check(text, () => attempt().then((remark) => (typeof remark === 'string' ? remark : undefined))),
    async release(application, objects, deletes = []) {
      const approved = await scene.office.approve(objects, {
        checkFlags: ['--application', application],
        deletes,
      });
      await scene.office.must('publish', approved.bundle);
      await becomes('the server knows the set', async () => running.output().includes(approved.record), true);
      return approved;
    },
    signs: (what, take, wanted) => becomes(what, async () => take(await statements()), wanted),
    shell: (command) => runCommand(command, terminal),
    async restart() {
      await running.stop('SIGTERM');
      running = running.again();
    },
    stop: () => Promise.all([running.stop('SIGKILL'), cluster.stop()]),
  };
}
