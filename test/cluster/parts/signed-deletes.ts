// SPDX-License-Identifier: Apache-2.0
// Approvers sign the deletes, the application and the revision of a change that is requested from the server.
import { hash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { call, must } from '../api.ts';
import { expectParts, expectSame } from '../checks/tally.ts';
import { startControlPlane } from '../control-plane.ts';
import { startScene } from '../delivery/scene.ts';
import { PATIENCE } from '../healing/scene.ts';
import type { PartSetting } from '../part.ts';
import { waitFor } from '../process.ts';

const MAPS = '/api/v1/namespaces/shop/configmaps';
const ENVIRONMENT = { callers: 'any', requester: 'asserted' };
const WEB = ['--application', 'web'];
const config = (name: string, value = '1'): object => ({
  ...{ apiVersion: 'v1', kind: 'ConfigMap' },
  ...{ metadata: { name, namespace: 'shop' }, data: { value } },
});

export async function run({ programs, directory, tally }: PartSetting): Promise<void> {
  const plane = await startControlPlane(programs, join(directory, 'cluster'));
  try {
    const { access } = plane;
    await must(access, 'POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
    const scene = await startScene(access, directory, {
      environment: ENVIRONMENT,
      flags: ['--refresh', '10'],
    });
    const { office, settings, serve, logged } = scene;
    const [file, record, bundle] = [
      join(directory, 'web.json'),
      join(directory, 'web.record.json'),
      join(directory, 'web.change'),
    ];
    const outputOf = (command: Promise<string>): Promise<string> =>
      command.catch((error: unknown) => String(error));
    const until = (what: string, probe: () => Promise<boolean>) =>
      waitFor(what, async () => (await probe()) || undefined, { ...PATIENCE, patienceMs: 45_000 });
    const deletion = (name: string) => call(access, 'DELETE', `${MAPS}/${name}?dryRun=All`);
    const mayDelete = async (name: string): Promise<boolean> => (await deletion(name)).status === 200;
    const started = (set: string) => logged('"status":"started"', set);
    const request = (...flags: readonly string[]): Promise<string> =>
      outputOf(
        office.must(
          ...[
            'check',
            file,
            '--env',
            'production',
            '--requester',
            'alice',
            '--record',
            record,
            '--bundle',
            bundle,
            ...flags,
          ],
          ...[
            '--server',
            serve.url,
            '--server-ca',
            join(settings.state, 'ca.pem'),
            '--trust',
            join(settings.state, 'trust.json'),
          ],
        ),
      );
    const isAllowed = async (...flags: readonly string[]): Promise<boolean> =>
      (await request(...flags)).includes('wrote the change bundle');
    const write = (...items: readonly object[]): void =>
      writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    const approve = async (...flags: readonly string[]): Promise<void> => {
      for (const person of ['bob', 'carol'] as const) await office.sign(person, ['approve', file, ...flags]);
    };

    // The Project must trust the records that the server signs.
    const { trust: own } = JSON.parse(readFileSync(office.projectFile, 'utf8'));
    const served = JSON.parse(readFileSync(join(settings.state, 'trust.json'), 'utf8'));
    const project = { trust: { keys: [...own.keys, ...served.keys], logs: [...own.logs, ...served.logs] } };
    office.write({ environment: ENVIRONMENT, project });

    const all = [config('web'), config('old'), config('policy')];
    const first = await scene.release(all, { checkFlags: WEB });
    await until(
      'the webhook trusts the set',
      async () => (await call(access, 'POST', `${MAPS}?dryRun=All`, config('web'))).status === 201,
    );
    for (const object of all) await must(access, 'POST', MAPS, object);
    await started(first.set);

    await tally.check(
      'approve shows what a set of version 1 lets go, and its approvals still count at the server',
      async () => {
        write(config('web', '9'));
        expectParts('approve', await office.must('approve', file, '--env', 'production'), [
          'lets go of /ConfigMap/shop/policy',
        ]);
        await approve();
        await until('the server counts the approvals', () => isAllowed(...WEB));
        expectSame('version 2', readFileSync(`${record}.set.txt`, 'utf8').includes('version'), false);
        return undefined;
      },
    );

    await tally.check(
      'a requested change lists what it removes, and its approvals hold for no other application or revision',
      async () => {
        write(config('web', '2'), config('policy'), config('added'));
        expectParts('output', await request(...WEB, '--revision', 'v2'), [
          'the change removes /ConfigMap/shop/old',
          '0 of 2 approvals',
        ]);
        await approve('--listing', `${record}.set.txt`);
        await until('the server counts the approvals', () => isAllowed(...WEB, '--revision', 'v2'));
        expectParts('output', await request(...WEB, '--revision', 'v3'), ['revision "v2" instead of "v3"']);
        expectParts('output', await request('--application', 'adopted'), [
          'application "web" instead of "adopted"',
        ]);
        return undefined;
      },
    );

    await tally.check(
      'only the signed deletes are admitted, and a signed rollback deletes what the set added',
      async () => {
        expectSame('before it is published', await mayDelete('old'), false);
        expectSame('allowed', await isAllowed(...WEB), true);
        await office.must('publish', bundle);
        await until('the webhook knows the set', () => mayDelete('old'));
        await must(access, 'PUT', `${MAPS}/web`, config('web', '2'));
        await must(access, 'POST', MAPS, config('added'));
        await started(hash('sha256', readFileSync(join(bundle, 'set.txt'))));
        await must(access, 'DELETE', `${MAPS}/old`);
        expectParts('denial', (await deletion('policy')).message, [
          'delivery.delete',
          'no record approves deleting it',
        ]);
        expectSame('before the rollback', await mayDelete('added'), false);
        await office.sign('bob', ['rollback', first.bundle, '--reason', 'broken']);
        await until(
          'the rollback is admitted',
          async () => (await call(access, 'PUT', `${MAPS}/web`, config('web'))).status === 200,
        );
        await logged('"how":"rolled-back"', first.set);
        await must(access, 'POST', MAPS, config('old'));
        await must(access, 'DELETE', `${MAPS}/added`);
        expectSame('the object of both', await mayDelete('policy'), false);
        return undefined;
      },
    );

    await tally.check(
      'implicitDeletes: deny refuses a new set of version 1, and leaves the one in force',
      async () => {
        const waiting = await scene.release([config('late')]);
        office.write({ environment: { ...ENVIRONMENT, implicitDeletes: 'deny' }, project });
        const refusal = 'has implicitDeletes: deny';
        const create = (name: string) => call(access, 'POST', `${MAPS}?dryRun=All`, config(name));
        await until('the webhook refuses the set', async () =>
          (await create('late')).message.includes(refusal),
        );
        expectParts('publish', await outputOf(office.must('publish', waiting.bundle)), [refusal]);
        expectParts('verify change', await outputOf(office.must('verify', 'change', waiting.bundle)), [
          refusal,
        ]);
        write(config('web', '9'));
        expectParts('check', await request(...WEB), ['approved these objects in a set of version 1']);
        expectSame('the set in force admits its object, which exists', (await create('old')).status, 409);
        await scene.release([config('late')], { flags: ['--application', 'late'] });
        expectSame('version 2', (await create('late')).status, 201);
        return undefined;
      },
    );

    await tally.check(
      'a set with only the workload lets nobody delete the rest of its application',
      async () => {
        const partial = await scene.release([config('web', '3')], { flags: WEB });
        await must(access, 'PUT', `${MAPS}/web`, config('web', '3'));
        await started(partial.set);
        expectParts('denial', (await deletion('policy')).message, ['delivery.delete']);
        return undefined;
      },
    );
    await scene.stop();
  } finally {
    await plane.apiServer.stop('SIGKILL');
    await plane.etcd.stop('SIGKILL');
  }
}
