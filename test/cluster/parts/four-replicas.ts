// SPDX-License-Identifier: Apache-2.0
// The four commands of the README with three replicas on PostgreSQL. Each connection reaches the next replica.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { openClient } from '../../ui/client.ts';
import type { Replica } from '../chart/kubelet.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { printed } from '../deploy/scene.ts';
import { README, withFlags } from '../four/lines.ts';
import { approveAndApply, idOf, inScene, type Scene, setUp } from '../four/scene.ts';
import type { PartSetting } from '../part.ts';
import { startPostgres } from '../postgres.ts';

const SHOWN = ['web-banner', 'web-migrate', 'Hello', 'alice'];

export async function run(setting: PartSetting): Promise<void> {
  const postgres = await startPostgres();
  await inScene(setting, async (scene) => {
    const { alice, check, stage } = scene;
    await setUp(scene, { install: withFlags(README.install, `--replicas 3 --postgres ${postgres.url}`) });
    const deploy = alice.start(README.deploy);
    const id = await idOf(deploy);
    const replicas = [...stage.replicas.values()];
    await check('all three replicas show the waiting change with its objects', async () => {
      const [first = '', ...others] = await Promise.all(replicas.map((one) => shownBy(one, id, scene)));
      expectParts('the change', first, [...SHOWN, 'waits for 2 approvals']);
      expectSame('the other replicas', others, [first, first]);
      return undefined;
    });
    await check('so does the web UI of each', async () => {
      for (const { running } of replicas) {
        const [, address = ''] = await printed(running, /^open once: (\S+)$/m);
        const browser = openClient(new URL(address).origin);
        await browser.get(address);
        const { text } = await browser.get(`/ui/changes/production/${id}`);
        expectParts('the page', text, [...SHOWN, 'waits for approval']);
      }
      return undefined;
    });
    await check('deploy applies it without a single denial', () => approveAndApply(scene, deploy));
  }).finally(postgres.stop);
}

/** What `approve` shows to bob if his Project has the address of one replica. He answers no. */
function shownBy({ access: { url } }: Replica, id: string, { bob, directory }: Scene): Promise<string> {
  const project = parseDocument(readFileSync(join(bob.cwd, 'countersign.yaml'), 'utf8'));
  project.setIn(['server', 'url'], url);
  const file = join(directory, `project-${new URL(url).port}.yaml`);
  writeFileSync(file, project.toString());
  return bob.run(`echo n | ${withFlags(README.approve(id), `--project ${file}`)}`, 2);
}
