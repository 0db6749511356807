// SPDX-License-Identifier: Apache-2.0
// A break-glass that names one user.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expectParts } from '../checks/tally.ts';
import { workload } from '../healing/objects.ts';
import { PATIENCE } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import { waitUntilReady } from '../workloads.ts';
import type { Shift } from './shift.ts';

export async function breakGlassForOne(shift: Shift): Promise<void> {
  const { tally, access, scene, denied } = shift;
  const { office } = scene;
  const path = (name: string): string => join(office.folder, 'work', name);
  // The fix breaks a rule that looks only at pods, so no owner can excuse its pods.
  const fix = `replace -f ${path('fix.json')}`;
  writeFileSync(path('fix.json'), JSON.stringify(workload('Deployment', 'fix', ['stdin'])));
  const signing = ['--env', 'production', '--key', office.keyOf('alice')];
  await tally.check('a break-glass holds for the user that it names, and for nobody else', async () => {
    await denied('cleo', fix, 'delivery.content');
    const glass = join(office.folder, 'signed', 'glass.json');
    await office.must(
      'break-glass',
      '--incident',
      'INC-1',
      '--user',
      'cleo',
      '--user',
      'alice',
      '--for',
      '1h',
      ...signing,
      '--out',
      glass,
    );
    await office.must('publish', glass);
    await waitFor(
      'the break-glass holds',
      async () => (await shift.run('cleo', `${fix} --dry-run=server`)).code === 0 || undefined,
      PATIENCE,
    );
    await denied('eve', fix, 'delivery.content');
    await shift.allowed('cleo', fix);
  });
  await tally.check('the fix gets its pods, and shows as drift with its person', async () => {
    await waitUntilReady(access, { kind: 'Deployment', namespace: 'shop', name: 'fix' });
    await shift.waitForDrift('apps/Deployment/shop/fix', { user: 'cleo', under: 'break-glass' });
  });
  await tally.check('a record that was made under it lets nobody else apply the change', async () => {
    writeFileSync(path('extra.json'), JSON.stringify(workload('Deployment', 'extra', [])));
    const recording = [
      '--state',
      join(office.folder, '..', 'pipeline'),
      '--record',
      path('extra-record.json'),
      '--bundle',
      path('extra'),
    ];
    await office.must('check', path('extra.json'), '--namespace', 'shop', ...signing, ...recording);
    expectParts('publish', await office.must('publish', path('extra')).catch(String), ['was not published']);
    await office.must('publish', path('extra'), '--earlier');
    const create = `create -f ${path('extra.json')}`;
    const isRefused = async () =>
      (await shift.run('eve', create)).stderr.includes('it rests on break-glass "INC-1", only for') ||
      undefined;
    await waitFor('the webhook knows the record', isRefused, PATIENCE);
    await shift.allowed('cleo', create);
  });
}
