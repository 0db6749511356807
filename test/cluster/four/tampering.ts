// SPDX-License-Identifier: Apache-2.0
// One change waits while people tamper with it and the server gets a new CA. Each tampering is refused, and the honest way still works.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { makeKey } from '../../attest/ssh/openssh.ts';
import { until } from '../chart/scene.ts';
import { expectSame } from '../checks/tally.ts';
import { printed } from '../deploy/scene.ts';
import { annotate, trustedCas } from '../registration/scene.ts';
import { README, withFlags } from './lines.ts';
import type { Started } from './people.ts';
import { openProxy } from './proxy.ts';
import { approve, greetingOf, idOf, type Scene, share } from './scene.ts';
import { newTlsIdentity } from './tls.ts';

const PROTECT = 'countersign protect shop --approvers gitlab:bob,gitlab:carol,alice --need 2';

export async function tamper(scene: Scene): Promise<void> {
  const { alice, check } = scene;
  await alice.run(PROTECT);
  await alice.run("countersign install --set 'extraArgs={--ca-overlap=2}'");
  await share(scene);
  const deploy = alice.start(withFlags(README.deploy, '--set greeting=Welcome'));
  const id = await idOf(deploy);
  await check('an approval by the requester is refused, although she is an approver', async () => {
    await alice.run(withFlags(README.approve(id), '--yes'), 2, ['requested']);
    return undefined;
  });
  await check('other objects behind the id are refused', () => otherObjects(scene, id));
  await check('"server" survives a change of the CA', () => newCa(scene, id, deploy));
  await check('the approval of a key that was removed does not count', () => removedKey(scene, id, deploy));
  await check('a server with another key is refused', () => otherServer(scene, id));
}

/** Bob reaches the server through a proxy that shows him the greeting that runs, in place of the requested one. */
async function otherObjects({ bob, stage }: Scene, id: string): Promise<undefined> {
  const { url = '', ca } = stage.replicas.get(0)?.access ?? {};
  const identity = await newTlsIdentity();
  let edit = (body: string): string => body;
  const proxy = await openProxy(
    identity,
    () => ({ port: new URL(url).port, ca }),
    (body) => edit(body),
  );
  const file = join(bob.cwd, 'countersign.yaml');
  const project = parseDocument(readFileSync(file, 'utf8'));
  project.setIn(['server', 'url'], proxy.url);
  project.setIn(['server', 'ca'], identity.ca);
  writeFileSync(file, project.toString());
  try {
    await bob.run(`echo n | ${README.approve(id)}`, 2, ['Welcome', '[y/N]']);
    edit = (body) => body.replaceAll('Welcome', 'Hello');
    await bob.run(withFlags(README.approve(id), '--yes'), 5, ['the change that the server shows is refused']);
  } finally {
    proxy.close();
    await bob.run('git checkout countersign.yaml');
  }
}

/** Bob's Project and the waiting `deploy` still have the old CA. */
async function newCa({ bob, stage }: Scene, id: string, deploy: Started): Promise<undefined> {
  const admin = stage.cluster.access;
  const [old = ''] = await trustedCas(admin);
  await annotate(admin, 'renew-ca', 'now');
  await until('the old CA has left the bundle', async () => !(await trustedCas(admin)).includes(old));
  await approve(bob, id, ['the server has a new CA']);
  await printed(deploy, /1 of 2 approvals, by bob;/);
}

/** Bob has approved. His key is replaced before carol approves. */
async function removedKey(scene: Scene, id: string, deploy: Started): Promise<undefined> {
  const { alice, bob, carol, forge } = scene;
  // His agent keeps the old key for now.
  const file = join(scene.directory, 'new-key');
  forge.accounts.set('bob', { id: 41, keys: [makeKey(file)] });
  await alice.run(`${PROTECT} --refresh-keys`);
  await alice.run('countersign install');
  await bob.run(withFlags(README.approve(id), '--yes'), 5, ['belongs to nobody']);
  await share(scene);
  await approve(carol, id, ['waits for bob']);
  await printed(deploy, /1 of 2 approvals, by carol;/);
  expectSame('greeting', await greetingOf(scene), 'Hello');
  await bob.run(`ssh-add '${file}'`);
  await approve(bob, id, ['is released']);
  await deploy.end(0, ['applied: ']);
  expectSame('greeting', await greetingOf(scene), 'Welcome');
}

/** Alice installs a server with new keys, and keeps her Project to herself. */
async function otherServer({ alice, carol, stage, directory }: Scene, id: string): Promise<undefined> {
  await alice.run('countersign install --remove');
  await until('the replica has stopped', () => stage.replicas.size === 0);
  await alice.run('kubectl delete --namespace countersign secret/countersign-keys');
  rmSync(join(directory, 'pod-0'), { recursive: true });
  const output = await alice.run('countersign install --new-server --warn-days 0');
  expectSame('other writers', output.match(/^found: .* writes .*/gm), null);
  await carol.run(README.approve(id), 5, ['has another key than server.key']);
}
