// SPDX-License-Identifier: Apache-2.0
// `install --image`: one replica from the first run to `--remove`, the printed manifests, and three replicas on PostgreSQL.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serviceAccount } from '../accounts.ts';
import { call, field, list, must } from '../api.ts';
import { CONFIGURATION, uidOf, until } from '../chart/scene.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import type { PartSetting } from '../part.ts';
import { startPostgres } from '../postgres.ts';
import type { InstallStage } from './stage.ts';
import { type User, unapproved, userWithProject } from './user.ts';

const INSTALL = 'countersign install --image registry.example/countersign:0.2.0';
const OWN = '/api/v1/namespaces/countersign';
const ADD_DAVE = 'countersign protect shop --approvers bob,carol,dave=dave.pub --need 2';

export async function oneReplica({ tally, directory }: PartSetting, stage: InstallStage): Promise<void> {
  const admin = stage.cluster.access;
  const user = await userWithProject(stage.terminal('alice', join(directory, 'one')), 'shop');
  const { run, text } = user;
  await tally.check('install names a claim that is not bound', async () => {
    await run(`${INSTALL} --timeout 5`, 5, [
      'will: create the namespace shop',
      'the volume claim state-countersign-0 is not bound',
    ]);
    return undefined;
  });
  await stage.addVolumes(1);
  await tally.check(
    'install ends when the webhook denies, and the pod has started once, with the file of the user',
    async () => {
      const [pod, before] = [await uidOf(admin, `${OWN}/pods/countersign-0`), text()];
      await run(INSTALL, 0, ['the webhook answers', 'kubectl create rolebinding countersign-clients']);
      expectParts('denial', (await unapproved(admin, 'shop')).message, ['delivery.candidates']);
      const stored = field(
        await must(admin, 'GET', `${OWN}/configmaps/countersign-project`),
        'data',
        'countersign.yaml',
      );
      expectSame(
        'pod and Project',
        [await uidOf(admin, `${OWN}/pods/countersign-0`), text(), stored],
        [pod, before, before],
      );
      return undefined;
    },
  );
  await tally.check('the printed Role lets an approver reach the server by a port-forward', async () => {
    const { kubeconfig } = await serviceAccount(admin, 'default', 'approver');
    const listing = `KUBECONFIG=${kubeconfig} countersign approve --key bob`;
    await run(listing, 5, ['refused']);
    await run(
      'kubectl create rolebinding countersign-clients --namespace countersign --role countersign-client --serviceaccount default:approver',
    );
    await run(listing);
    return undefined;
  });
  await tally.check(
    'a second run puts a new Project in force without a restart, and the change is recorded once',
    async () => {
      const pod = await uidOf(admin, `${OWN}/pods/countersign-0`);
      await run(ADD_DAVE);
      await run(
        'countersign install --set podDisruptionBudget.enabled=true --set networkPolicy.enabled=false',
        0,
        ['dave'],
      );
      expectSame('pod', await uidOf(admin, `${OWN}/pods/countersign-0`), pod);
      await expectChanges(user);
      await run('countersign status --key alice', 0, ['Project: At ', '+ approver dave in production']);
      return undefined;
    },
  );
  await tally.check(
    'a new image keeps the earlier values, and what is no longer rendered is gone',
    async () => {
      await run('countersign install --image registry.example/countersign:0.2.1');
      const image = field(
        await must(admin, 'GET', `${OWN}/pods/countersign-0`),
        'spec',
        'containers',
        0,
        'image',
      );
      const policies = await list(admin, '/apis/networking.k8s.io/v1/namespaces/countersign/networkpolicies');
      expectSame('image and policies', [image, policies], ['registry.example/countersign:0.2.1', []]);
      await expectChanges(user);
      return undefined;
    },
  );
  await tally.check("install refuses Helm's installation, and a second server", async () => {
    const owned = (name: string | null) =>
      must(admin, 'PATCH', CONFIGURATION, {
        metadata: { annotations: { 'meta.helm.sh/release-name': name } },
      });
    await owned('guard');
    await run('countersign install', 2, ['Helm manages the server of this cluster, as the release "guard"']);
    await owned(null);
    await run('countersign install --local', 2, ['the cluster has another server']);
    return undefined;
  });
  await tally.check(
    '--remove works while the server is down, and a new installation has the same keys',
    async () => {
      const before = text();
      await stage.replicas.get(0)?.stop();
      await run('countersign install --remove');
      expectSame(
        'after',
        [(await call(admin, 'GET', CONFIGURATION)).status, (await unapproved(admin, 'shop')).status],
        [404, 201],
      );
      await run('countersign install');
      expectSame('Project', text(), before);
      return undefined;
    },
  );
  await tally.check('a volume with keys of its own, as Helm leaves it, gives "server" its keys', async () => {
    const keys = () => ['key', 'log'].map((name) => field(user.project(), 'server', name));
    const before = keys();
    await run('countersign install --remove');
    await until('the replica has stopped', () => stage.replicas.size === 0);
    await run('kubectl delete --namespace countersign secret/countersign-keys');
    writeFileSync(user.file, text().replace(/^# Written by[\s\S]*/m, ''));
    await run('countersign install');
    expectSame('keys', keys(), before);
    return undefined;
  });
  await tally.check('a server that has lost its keys is not installed silently', async () => {
    await wipe(user, directory, stage);
    await run(INSTALL, 5, ['does not have the key of server.key and server.log']);
    return undefined;
  });
}

export async function printed({ tally, directory }: PartSetting, stage: InstallStage): Promise<void> {
  const admin = stage.cluster.access;
  const user = await userWithProject(stage.terminal('alice', join(directory, 'printed')), 'shop');
  const { run, project } = user;
  await stage.addVolumes(1);
  await tally.check('--print has no key, and writes "server" once the server has started', async () => {
    await run(`${INSTALL} --print > first.yaml`, 0, ['Then run this command again']);
    expectSame('server', field(project(), 'server'), undefined);
    await run('kubectl apply -f first.yaml');
    await until('the webhook denies', async () => (await unapproved(admin, 'shop')).status === 403);
    await run('countersign install', 2, ['was applied by another tool']);
    await run('countersign install --print > second.yaml');
    expectSame('service', field(project(), 'server', 'service'), 'countersign/countersign');
    await run("grep -q 'BEGIN PUBLIC KEY' second.yaml && ! grep -q PRIVATE first.yaml second.yaml");
    return undefined;
  });
  await run('kubectl delete validatingwebhookconfiguration countersign');
  await until('writes work', async () => (await unapproved(admin, 'shop')).status === 201);
  await run('kubectl delete statefulset countersign --namespace countersign');
  await wipe(user, directory, stage, false);
}

export async function threeReplicas({ tally, directory }: PartSetting, stage: InstallStage): Promise<void> {
  const admin = stage.cluster.access;
  const user = await userWithProject(stage.terminal('alice', join(directory, 'three')), 'shop');
  const postgres = await startPostgres();
  await stage.addVolumes(3);
  await tally.check(
    'three replicas on PostgreSQL share the keys, and record a change of the Project once',
    async () => {
      await user.run(`${INSTALL} --replicas 3 --postgres ${postgres.url.replace('@', ':pass%40word@')}`);
      await user.run(ADD_DAVE);
      await user.run('countersign install');
      await user.run(
        '! kubectl get statefulsets,configmaps --namespace countersign --output yaml | grep -E "pass(%40|@)word"',
      );
      expectParts('denial', (await unapproved(admin, 'shop')).message, ['delivery.candidates']);
      await expectChanges(user);
      return undefined;
    },
  );
  await user.run('countersign install --remove');
  await until('the replicas have stopped', () => stage.replicas.size === 0);
  await postgres.stop();
}

/** The ledger has the first Project, and the one that adds dave. */
async function expectChanges({ run }: User): Promise<void> {
  const output = await run('countersign records list --type project --key alice', 0, ['dave']);
  expectSame('changes', output.match(/ project /g)?.length, 2);
}

/** Removes the server with its keys and its volume. */
async function wipe(
  { run }: User,
  directory: string,
  { replicas }: InstallStage,
  isOwn = true,
): Promise<void> {
  if (isOwn) await run('countersign install --remove');
  await until('the replica has stopped', () => replicas.size === 0);
  await run(
    'kubectl delete --namespace countersign secret/countersign-keys configmap/countersign-install pvc/state-countersign-0',
  );
  rmSync(join(directory, 'pod-0'), { recursive: true });
}
