// SPDX-License-Identifier: Apache-2.0
// An empty cluster, a repository with a chart, and alice, bob and carol, each with a clone. Alice administers the cluster. Bob and carol
// have only the Role that `install` prints, and a mock of GitLab serves their public keys.
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openMockForge } from '../../cli/protect/forge.ts';
import { serviceAccount } from '../accounts.ts';
import { field, must } from '../api.ts';
import { type AuditEvent, readAuditLog } from '../audit-log.ts';
import { expectSame } from '../checks/tally.ts';
import { createRepository, type Repository } from '../deliverers/repository.ts';
import { printed } from '../deploy/scene.ts';
import { type InstallStage, withInstallStage } from '../install/stage.ts';
import type { PartSetting } from '../part.ts';
import { README } from './lines.ts';
import { openPerson, type Person, type Started } from './people.ts';

export interface Scene extends Record<'alice' | 'bob' | 'carol', Person> {
  readonly stage: InstallStage;
  readonly directory: string;
  /** Alice works in its clone. */
  readonly repository: Repository;
  readonly forge: Awaited<ReturnType<typeof openMockForge>>;

  readonly check: PartSetting['tally']['check'];
}

export const CHART = join(import.meta.dirname, '../../../examples/deliver/chart');

export function inScene(setting: PartSetting, play: (scene: Scene) => Promise<void>): Promise<void> {
  const { directory, tally } = setting;
  return withInstallStage(setting, async (stage) => {
    const sockets = mkdtempSync(join(tmpdir(), 'agents-'));
    const cloneOf = (name: string): string => join(directory, `clone-${name}`);
    const open = (name: string) =>
      openPerson(name, stage.terminal(name, cloneOf(name)), { logs: directory, sockets });
    const [alice, bob, carol] = await Promise.all([open('alice'), open('bob'), open('carol')]);
    const forge = await openMockForge({
      bob: { id: 41, keys: [await bob.newKey()] },
      carol: { id: 42, keys: [await carol.newKey()] },
    });
    try {
      cpSync(CHART, join(alice.cwd, 'chart'), { recursive: true });
      const repository = createRepository(directory, alice.cwd);
      await alice.newKey();
      await alice.run('git config user.name alice && git config user.email alice@shop.example');
      Object.assign(alice.env, forge.env);
      for (const [name, person] of Object.entries({ bob, carol })) {
        await person.run(`git clone '${repository.origin}' .`);
        person.env['KUBECONFIG'] = (await serviceAccount(stage.cluster.access, 'default', name)).kubeconfig;
      }
      await stage.addVolumes(3);
      await play({ stage, directory, repository, forge, alice, bob, carol, check: tally.check });
    } finally {
      await Promise.all([alice.leave(), bob.leave(), carol.leave(), forge.close()]);
      rmSync(sockets, { recursive: true, force: true });
    }
  });
}

/** Alice pushes her clone, and the approvers pull. */
export async function share({ repository, bob, carol }: Scene): Promise<undefined> {
  repository.push();
  await Promise.all([bob.run('git pull'), carol.run('git pull')]);
}

/** Alice protects the namespace, installs the server, and lets the approvers reach it. Returns the output of `install`. */
export async function setUp(scene: Scene, lines: Partial<Record<'protect' | 'install', string>> = {}) {
  const { protect = README.protect, install = README.install } = lines;
  await scene.alice.run(protect);
  const output = await scene.alice.run(install, 0, ['the webhook answers']);
  const binding = /kubectl create rolebinding .*--role countersign-client/.exec(output)?.[0] ?? 'false';
  await scene.alice.run(`${binding} --serviceaccount default:bob --serviceaccount default:carol`);
  await share(scene);
  return output;
}

/** The id that a waiting `deploy` has printed. */
export const idOf = async (deploy: Started): Promise<string> =>
  (await printed(deploy, /^approvers run: countersign approve (\w{12})$/m))[1] ?? '';

/** Runs the README's `approve`, and answers its question. Returns the time of the answer. */
export async function approve(person: Person, id: string, parts: readonly string[] = []): Promise<number> {
  const running = person.start(README.approve(id));
  await printed(running, /\[y\/N\]/);
  const answeredMs = Date.now();
  running.type('y');
  await running.end(0, parts);
  return answeredMs;
}

const INSTALLED = ['namespaces', 'rolebindings'];

/** The writes to the protected namespace, without dry runs and those of `install`. */
export const writesOf = ({ stage }: Scene): readonly AuditEvent[] =>
  readAuditLog(stage.cluster.auditLog).filter(
    ({ namespace, resource, isDryRun }) => namespace === 'shop' && !INSTALLED.includes(resource) && !isDryRun,
  );

/** The greeting of the chart in the cluster. */
export const greetingOf = async ({ stage }: Scene): Promise<unknown> =>
  field(
    await must(stage.cluster.access, 'GET', '/api/v1/namespaces/shop/configmaps/web'),
    'data',
    'GREETING',
  );

/**
 * Bob and then carol approve a waiting `deploy` of alice, which must write nothing before, and be denied nothing afterwards. The remark has
 * the time from carol's answer, which includes her signing and sending, to the first write of Helm.
 */
export async function approveAndApply(scene: Scene, deploy: Started): Promise<string> {
  const id = await idOf(deploy);
  await approve(scene.bob, id, ['waits for carol']);
  await printed(deploy, /1 of 2 approvals, by bob; waiting for carol/);
  const answeredMs = await approve(scene.carol, id, ['is released']);
  await deploy.end(0, [`applied: change ${id} is stored and ready in production`]);
  const writes = writesOf(scene);
  const own = writes.filter(({ user }) => user === 'alice').map(({ time }) => Date.parse(time) - answeredMs);
  expectSame(
    'early and denied writes',
    [own.filter((ms) => ms < 0), writes.filter(({ message }) => message.includes('webhook'))],
    [[], []],
  );
  expectSame('greeting', await greetingOf(scene), 'Hello');
  return `Helm's first write came ${Math.min(...own)} ms after the last "y"`;
}
