// SPDX-License-Identifier: Apache-2.0
// The four commands of the README with SSH keys, and what an auditor and a denied user run afterwards.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { elements, field } from '../api.ts';
import { expectSame } from '../checks/tally.ts';
import { commandsOf, README } from '../four/lines.ts';
import { approveAndApply, inScene, type Scene, setUp } from '../four/scene.ts';
import { tamper } from '../four/tampering.ts';
import type { PartSetting } from '../part.ts';

export const run = (setting: PartSetting): Promise<void> =>
  inScene(setting, async (scene) => {
    const { alice, check, stage } = scene;
    await setUp(scene);
    const deploy = alice.start(README.deploy);
    await check('the four commands of the README apply a change with two approvals', () =>
      approveAndApply(scene, deploy),
    );
    await check('the command at the end of a denial explains it, without flags', async () => {
      const denial = await alice.run(`kubectl patch configmap web --patch '{"data":{"GREETING":"Bye"}}'`, 1);
      const explain = /countersign explain [\w-]+$/m.exec(denial)?.[0] ?? `echo '${denial}'; false`;
      await alice.run(explain, 0, ['delivery.content', 'countersign deploy']);
      return undefined;
    });
    await tamper(scene);
    await Promise.all([...stage.replicas.values()].map((replica) => replica.stop()));
    await verifyOffline(scene, deploy.output());
  });

/** By now the server is gone, and the Project has other keys. */
async function verifyOffline({ alice, check }: Scene, output: string): Promise<void> {
  const [, command = 'false', bundle = '', project = ''] =
    /^verify: (countersign verify change (\S+) .* --project (\S+))$/m.exec(output) ?? [];
  Object.assign(alice.env, { KUBECONFIG: '/dev/null', SSH_AUTH_SOCK: '' });
  await check('the printed command verifies the first change offline', async () => {
    await alice.run(command, 0, ['bob', 'carol']);
    return undefined;
  });
  await check("ssh-keygen alone verifies bob's approval, and not carol's with his key", async () => {
    const people = elements(parse(readFileSync(join(alice.cwd, project), 'utf8')), 'people');
    const bob = people.find((one) => field(one, 'name') === 'bob');
    writeFileSync(join(alice.cwd, 'bob.pub'), String(field(bob, 'ssh', 0)));
    const lines = commandsOf('reference/records.md#verify-an-approval-with-ssh-keygen');
    const results: boolean[] = [];
    for (const file of globSync(join(alice.cwd, bundle, 'statements/*'))) {
      const text = await alice.run(`cp '${file}' approval.json\n${lines} || true`);
      results.push(text.includes('Good "countersign" signature for bob'));
    }
    expectSame("bob's key verifies", results.sort(), [false, true]);
    return undefined;
  });
}
