// SPDX-License-Identifier: Apache-2.0
// The commands of the manual for bootstrap, break-glass and signed statements, exactly as they are written there.
import { once } from 'node:events';
import { symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expectSame } from '../checks/tally.ts';
import { startControlPlane } from '../control-plane.ts';
import { startScene } from '../delivery/scene.ts';
import { addBypasses, examine } from '../emergency/doctor.ts';
import { keyAndLedger, rebuilt } from '../emergency/losses.ts';
import { atNight, backAgain } from '../emergency/night.ts';
import { loginAt, type Stage, WEB, writeManifest } from '../emergency/stage.ts';
import type { PartSetting } from '../part.ts';
import { freePort } from '../process.ts';
import { openTerminal, scriptOf } from '../script.ts';
import { startWholeCluster } from '../whole.ts';
import { createNamespace, waitUntilReady } from '../workloads.ts';

export async function run(setting: PartSetting): Promise<void> {
  const { programs, directory, tally } = setting;
  const stops: (() => unknown)[] = [];
  try {
    const port = await freePort();
    const provider = createServer((_, response) => response.writeHead(503).end()).listen(port, '127.0.0.1');
    stops.push(() => provider.close());
    await once(provider, 'listening');
    const cluster = await startWholeCluster(programs, join(directory, 'cluster'));
    stops.push(cluster.stop);
    const stage = await setUp(setting, cluster.access, loginAt(`http://127.0.0.1:${port}`, directory));
    stops.push(stage.scene.stop);
    await examine(stage);
    await tally.check('the first change reaches a fresh cluster', async () => {
      await stage.pages.bootstrap.run('first', stage.terminal);
      await waitUntilReady(cluster.access, WEB);
    });
    await atNight(stage);
    await backAgain(stage);
    await tally.check('a key breaks the glass while the login provider is down', async () => {
      await stage.pages.bootstrap.run('login', stage.terminal);
    });
    const settings = await keyAndLedger(stage);
    const next = await startControlPlane(programs, join(directory, 'rebuilt'));
    stops.push(() => Promise.all([next.apiServer, next.etcd].map((one) => one.stop('SIGKILL'))));
    await rebuilt(stage, next.access, settings);
    await tally.check('every block of the three pages has run', async () => {
      expectSame(
        'blocks',
        Object.values(stage.pages).flatMap((page) => page.unused()),
        [],
      );
    });
  } finally {
    for (const stop of stops.reverse()) await stop();
  }
}

/** Enrols the cluster as the page says, and starts the webhook. */
async function setUp(setting: PartSetting, access: Stage['access'], login: object): Promise<Stage> {
  const { directory, tally } = setting;
  const pages = {
    bootstrap: scriptOf('operate/bootstrap.md'),
    night: scriptOf('reference/delivery.md#an-emergency-without-a-server'),
    statements: scriptOf('reference/delivery.md#signed-statements'),
  };
  const terminal = openTerminal(setting, {
    cwd: join(directory, 'project'),
    env: { KUBECONFIG: access.kubeconfig },
  });
  await Promise.all([createNamespace(access, 'shop'), addBypasses(access)]);
  const [uid] = await pages.bootstrap.run('uid', terminal);
  const project = { ...login, clusters: [{ name: 'main', uid }], ledger: { directory: '../pipeline' } };
  const scene = await startScene(access, directory, { project });
  symlinkSync(scene.settings.state, join(scene.office.folder, 'webhook-state'));
  writeManifest(join(scene.office.folder, 'deploy'), 10);
  return { tally, access, scene, terminal, pages };
}
