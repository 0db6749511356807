// SPDX-License-Identifier: Apache-2.0
// Edits of the Project while changes wait: which of them void a change, and whom the denial blames.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { call, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { startControlPlane } from '../control-plane.ts';
import type { Approved, OfficeOptions } from '../delivery/office.ts';
import { openOffice } from '../delivery/office.ts';
import { waitUntilGuarded } from '../delivery/scene.ts';
import { baseline } from '../healing/objects.ts';
import { PATIENCE } from '../healing/scene.ts';
import type { PartSetting } from '../part.ts';
import { waitFor } from '../process.ts';
import { type Serve, serveSettings, startServe } from '../serve.ts';

const OUT_OF_DATE = "the server's Project is out of date";
const ADMITTED = 'admitted';
const configMap = (name: string): object => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'shop' },
});
const ruleAgainst = (name: string): string =>
  `package main\n\ndeny contains "forbidden" if input.metadata.name == "${name}"\n`;
const person = (name: string): object => ({
  name,
  groups: [name === 'alice' ? 'payments' : 'security'],
  keys: [name],
});

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const plane = await startControlPlane(programs, join(directory, 'control-plane'));
  const { access } = plane;
  const [office, settings] = [await openOffice(directory), await serveSettings(directory)];
  let serve: Serve | undefined;
  let starts = 0;

  const write = (options: OfficeOptions): void =>
    office.write({ ...options, project: { policies: [{ path: 'rules' }], ...options.project } });
  const forbid = (name: string): void =>
    writeFileSync(join(office.folder, 'rules', 'main.rego'), ruleAgainst(name));
  async function restart(): Promise<void> {
    await serve?.running.stop('SIGTERM');
    serve = await startServe(settings, `start-${++starts}`, [
      ...['--project', office.projectFile, '--kubeconfig', access.kubeconfig],
      ...['--register', '--url', `https://127.0.0.1:${settings.port}`],
    ]);
    await waitUntilGuarded(access, serve);
  }
  /** Has a ConfigMap approved, checked and published under the files as they are now. */
  async function release(name: string): Promise<Approved> {
    const approved = await office.approve([configMap(name)]);
    await office.must('publish', approved.bundle);
    return approved;
  }
  /** The denial of a ConfigMap, or `ADMITTED`, once the webhook knows its change bundle. A dry run starts no set. */
  const answerTo = (name: string): Promise<string> =>
    waitFor(
      `the webhook knows ${name}`,
      async () => {
        const { status, message } = await call(
          access,
          'POST',
          '/api/v1/namespaces/shop/configmaps?dryRun=All',
          configMap(name),
        );
        return status === 201 ? ADMITTED : message.includes('delivery.record') ? message : undefined;
      },
      PATIENCE,
    );

  try {
    await must(access, 'POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
    mkdirSync(join(office.folder, 'rules'));
    forbid('one');
    write({});
    await release('first');

    await tally.check('a waiting change survives a new environment and a new person', async () => {
      const others = [{ name: 'sandpit', tier: 'development', namespaces: ['play'], packs: [baseline()] }];
      write({
        others,
        project: { people: [...['alice', 'bob', 'carol', 'dave'].map(person), { name: 'erin' }] },
      });
      await restart();
      expectSame('answer', await answerTo('first'), ADMITTED);
      return undefined;
    });

    const environment = { completeWithin: '5m' };
    await tally.check('a server with older policies or settings says that it is out of date', async () => {
      forbid('two');
      await release('second');
      expectParts('policies', await answerTo('second'), [
        'current version of policy',
        OUT_OF_DATE,
        '--refresh',
      ]);
      write({ environment });
      await release('third');
      expectParts('settings', await answerTo('third'), ['other settings', OUT_OF_DATE, 'restart']);
      return undefined;
    });

    let grace: readonly object[] = [];
    await tally.check(
      'after a restart, the newer change is admitted and the older one must be approved again',
      async () => {
        await restart();
        expectSame('newer', await answerTo('third'), ADMITTED);
        const denial = await answerTo('first');
        expectParts('older', denial, [
          'other settings',
          'current version of policy',
          'approve and check the change again',
        ]);
        expectSame('blames the server', denial.includes(OUT_OF_DATE), false);
        grace = [...denial.matchAll(/digest: "(.+?)", until: "(.+?)"/g)].map(([, digest, until]) => ({
          digest,
          until,
        }));
        return undefined;
      },
    );

    await tally.check('the printed grace admits the older change, and voids no other', async () => {
      write({ environment: { ...environment, grace } });
      await restart();
      expectSame('answers', [await answerTo('first'), await answerTo('third')], [ADMITTED, ADMITTED]);
      return undefined;
    });

    await tally.check('the approval of a removed person no longer counts', async () => {
      write({ environment, project: { people: ['alice', 'bob', 'dave'].map(person) } });
      await restart();
      expectParts('denial', await answerTo('third'), ['an approver has other keys or logins']);
      return undefined;
    });
  } finally {
    await serve?.running.stop('SIGTERM');
    await Promise.all([plane.apiServer, plane.etcd].map((one) => one.stop('SIGKILL')));
  }
}
