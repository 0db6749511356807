// SPDX-License-Identifier: Apache-2.0
// "An emergency without a server" of docs/reference/delivery.md, then the rollback and the revocation of the same page.
import { join } from 'node:path';
import { field, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { PATIENCE, waitForRecord } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import { pathOf, podsOf } from '../workloads.ts';
import { expectRun, type Stage, untilPrinted, WEB, writeManifest } from './stage.ts';

const poolSize = async ({ access }: Stage): Promise<unknown> =>
  field(
    await must(access, 'GET', pathOf(WEB)),
    'spec',
    'template',
    'spec',
    'containers',
    0,
    'env',
    0,
    'value',
  );

export async function atNight(stage: Stage): Promise<void> {
  const { tally, terminal, access, scene, pages } = stage;
  await tally.check('a fix at night is denied, and the denial leads to the people who can help', async () => {
    const [denial = '', people = ''] = await pages.night.run('denied', terminal);
    expectParts('denial', denial, [
      'delivery.content',
      '"10"',
      '"50"',
      'countersign approvers --env production',
    ]);
    expectParts('people', people, ['break the glass: 1 of alice (key)']);
  });
  await tally.check(
    'a published break-glass reaches the running webhook, and the fix is recorded with it',
    async () => {
      await pages.night.run('fix', terminal);
      expectSame('pool size', await poolSize(stage), '50');
      await waitForRecord(
        scene.settings.state,
        'apps/Deployment/shop/web',
        (one) => field(one, 'basis') === 'break-glass',
      );
    },
  );
  await tally.check('the break-glass of the manual holds for nobody else', async () => {
    const fix =
      'kubectl set env deployment/web --namespace shop POOL_SIZE=60 --as eve --as-group system:masters';
    await expectRun(terminal, fix, 1, ['delivery.content']);
  });
  await tally.check(
    'after the break-glass has ended, further changes are denied and the pods of the fix heal',
    async () => {
      expectParts('denial', (await pages.night.run('end', terminal)).join(''), ['delivery.content']);
      const before = (await podsOf(access, 'shop', 'app=web')).map(({ uid }) => uid);
      await expectRun(terminal, 'kubectl delete pods --namespace shop --selector app=web --wait=false', 0);
      const replacement = async () =>
        (await podsOf(access, 'shop', 'app=web')).find(({ uid }) => !before.includes(uid));
      await waitFor('a new pod', replacement, PATIENCE);
    },
  );
  await tally.check('a deliverer that was not stopped may restore the approved objects', async () => {
    await expectRun(terminal, 'kubectl apply -f deploy --dry-run=server --output yaml', 0, ['value: "10"']);
  });
  await tally.check(
    'the fix is approved in the morning, and another person reviews the break-glass',
    async () => {
      await pages.night.run('approve', terminal);
      const [, , reviews = ''] = await pages.night.run('review', terminal);
      expectParts('reviews', reviews, ['"INC-42" by alice', 'reviewed by bob']);
    },
  );
}

export async function backAgain(stage: Stage): Promise<void> {
  const { tally, terminal, scene, pages } = stage;
  writeManifest(join(scene.office.folder, 'fixed'), 50);
  writeManifest(join(scene.office.folder, 'deploy'), 10);
  await tally.check('the earlier set is denied until one person has signed a rollback', async () => {
    await untilPrinted(terminal, 'kubectl apply -f deploy --dry-run=server', 'countersign rollback sha256:');
    await pages.statements.run('rollback', terminal);
    await untilPrinted(terminal, 'kubectl apply -f deploy', 'configured');
    expectSame('pool size', await poolSize(stage), '10');
  });
  await tally.check('a set is allowed until it is revoked', async () => {
    const apply = 'kubectl apply -f fixed --dry-run=server';
    await expectRun(terminal, apply, 0);
    await pages.statements.run('revoke', terminal);
    await untilPrinted(terminal, apply, 'leaks card numbers');
    await expectRun(terminal, apply, 1, ['delivery.record', 'alice revoked it']);
  });
}
