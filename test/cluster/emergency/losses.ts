// SPDX-License-Identifier: Apache-2.0
// The losses of docs/operate/bootstrap.md: a key, the ledger, and the cluster.
import { readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Access, field, must } from '../api.ts';
import { expectParts } from '../checks/tally.ts';
import { waitUntilGuarded } from '../delivery/scene.ts';
import { CONFIGURATION } from '../registration/scene.ts';
import { type Serve, type ServeSettings, startServe } from '../serve.ts';
import { expectRun, type Stage, untilPrinted } from './stage.ts';

/** Starts the webhook of the stage again, in this cluster and with this state. */
async function startAgain(
  { scene }: Stage,
  access: Access,
  settings: ServeSettings,
  label: string,
): Promise<Serve> {
  const serve = await startServe(settings, label, [
    ...['--project', scene.office.projectFile, '--kubeconfig', access.kubeconfig],
    ...['--register', '--url', `https://127.0.0.1:${settings.port}`],
  ]);
  await waitUntilGuarded(access, serve);
  return serve;
}

/** Admission comes before storage, so the conflict shows that the webhook has allowed the object. */
const CREATE = 'kubectl create -f deploy --dry-run=server';
const ALLOWED = 'already exists';

/** Ends the key of an approver, then loses the ledger. Returns the settings of the webhook with the new ledger. */
export async function keyAndLedger(stage: Stage): Promise<ServeSettings> {
  const { tally, terminal, access, scene, pages } = stage;
  const { projectFile } = scene.office;
  await scene.stop();
  const ended = `"name": "bob", "revokedAt": "${new Date().toISOString()}", "uses"`;
  writeFileSync(projectFile, readFileSync(projectFile, 'utf8').replace(/"name": "bob",\s+"uses"/, ended));
  await tally.check('an effective set outlives the key of its approver', async () => {
    const serve = await startAgain(stage, access, scene.settings, 'key');
    try {
      expectParts('people', (await pages.bootstrap.run('key', terminal)).join(''), [
        'no valid key or login for this: bob',
      ]);
      await expectRun(terminal, CREATE, 1, [ALLOWED]);
    } finally {
      await serve.running.stop('SIGTERM');
    }
  });
  const settings = { ...scene.settings, state: `${scene.settings.state}-new` };
  await tally.check(
    'after the ledger is lost, the set is denied until two people have reinstated its bundle',
    async () => {
      await must(access, 'DELETE', CONFIGURATION);
      const serve = await startAgain(stage, access, settings, 'ledger');
      try {
        await expectRun(terminal, CREATE, 1, ['delivery.record', 'its approvals do not hold']);
        const [first = '', second = ''] = await pages.bootstrap.run('ledger', terminal);
        expectParts('signers', first + second, ['1 more of security must sign', 'the quorum is complete']);
        await untilPrinted(terminal, CREATE, ALLOWED);
      } finally {
        await serve.running.stop('SIGTERM');
      }
    },
  );
  return settings;
}

/** @param access the new cluster */
export async function rebuilt(stage: Stage, access: Access, settings: ServeSettings): Promise<void> {
  const { tally, scene, pages } = stage;
  const terminal = { ...stage.terminal, env: { ...stage.terminal.env, KUBECONFIG: access.kubeconfig } };
  const link = join(scene.office.folder, 'webhook-state');
  rmSync(link);
  symlinkSync(settings.state, link);
  await must(access, 'POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
  const serve = await startAgain(stage, access, settings, 'rebuilt');
  try {
    await tally.check(
      'a rebuilt cluster is not enrolled, and a reinstatement for the old one does not count there',
      async () => {
        await expectRun(terminal, 'kubectl apply -f deploy', 1, ['is not enrolled', 'countersign reinstate']);
        const uid = field(await must(access, 'GET', '/api/v1/namespaces/kube-system'), 'metadata', 'uid');
        await expectRun(terminal, 'countersign doctor', 1, [
          'fail    enrolment',
          `- {name: "main", uid: ${uid}}`,
        ]);
      },
    );
    await tally.check(
      'the sets that the ledger knows are reinstated in the rebuilt cluster, but not a revoked one',
      async () => {
        await pages.bootstrap.run('rebuilt', terminal);
        await expectRun(terminal, 'kubectl apply -f fixed', 1, ['alice revoked it']);
      },
    );
  } finally {
    await serve.running.stop('SIGTERM');
  }
}
