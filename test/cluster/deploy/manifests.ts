// SPDX-License-Identifier: Apache-2.0
// `deploy` with plain manifests: by server-side apply, and by a command.
import { expectParts, expectSame } from '../checks/tally.ts';
import { printed, type Scene } from './scene.ts';

const configMap = (name: string, text: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata: {text: ${text}}\n`;
const secret = (keys: string): string =>
  `apiVersion: v1\nkind: Secret\nmetadata: {name: mail}\nstringData: {${keys}}\n`;

const texts = (scene: Scene): Promise<readonly unknown[]> =>
  Promise.all(
    ['mail', 'mail-old', 'mail-new'].map((name) => scene.stored(`configmaps/${name}`, 'data', 'text')),
  );

export async function withManifests(scene: Scene): Promise<void> {
  const writeMail = (...objects: readonly string[]): void =>
    scene.write('mail/all.yaml', objects.join('---\n'));
  await scene.check('an object that the cluster would refuse is found before people are asked', async () => {
    writeMail(configMap('Not_A_Name', 'one'));
    expectParts('output', await scene.run('countersign deploy mail', 5), [
      'nobody is asked',
      'ConfigMap shop/Not_A_Name',
    ]);
  });
  await scene.check(
    '--no-wait touches nothing, and the same command continues after the approvals',
    async () => {
      writeMail(configMap('mail', 'one'), configMap('mail-old', 'old'), secret('password: first'));
      const output = await scene.run('countersign deploy mail --no-wait', 7);
      expectParts('output', output, [
        'create ConfigMap shop/mail',
        '0 of 2 approvals; waiting for bob and carol',
      ]);
      await scene.approve(output);
      expectSame('before', await texts(scene), [undefined, undefined, undefined]);
      await scene.run('countersign deploy mail --no-wait');
      expectSame('after', await texts(scene), ['one', 'old', undefined]);
    },
  );
  await scene.check('a newer request supersedes a waiting one, and deletes what it lacks', async () => {
    writeMail(configMap('mail', 'never'));
    const older = scene.start('countersign deploy mail');
    await printed(older, /waiting for/);
    writeMail(
      configMap('mail', 'two'),
      configMap('mail-new', 'new'),
      secret('password: second, token: added'),
    );
    await scene.deploy('mail');
    expectParts('the older run', await scene.end(older, 1), ['superseded: change']);
    expectSame('texts', await texts(scene), ['two', undefined, 'new']);
  });
  await scene.check(
    'a rollback restores the stored objects, and keeps the values of the Secret',
    async () => {
      await scene.run('countersign deploy mail --rollback');
      expectSame('texts', await texts(scene), ['one', 'old', undefined]);
      expectSame('the Secret', await scene.stored('secrets/mail', 'data'), { password: btoa('second') });
    },
  );
  await scene.check('a removal deletes the objects', async () => {
    await scene.deploy('mail --remove');
    expectSame('texts', await texts(scene), [undefined, undefined, undefined]);
  });
}

export async function withCommand(scene: Scene): Promise<void> {
  await scene.check('deploy survives a restart of the server, and reports a command that fails', async () => {
    scene.write('news.yaml', configMap('news', 'today'));
    const running = scene.start('countersign deploy news.yaml -- false');
    await printed(running, /waiting for/);
    await scene.run('countersign install --remove && countersign install --local --warn-days 0 --yes');
    await scene.approve(running);
    expectParts('output', await scene.end(running, 6), ['trying again', '"false" ended with exit code 1']);
  });
  await scene.check('a command gets the objects on standard input and in a private file', async () => {
    const command = `sh -c 'cmp - "$COUNTERSIGN_OBJECTS" && kubectl apply -f "$COUNTERSIGN_OBJECTS"'`;
    expectParts('output', await scene.run(`countersign deploy news.yaml --no-wait -- ${command}`), [
      'configmap/news created',
    ]);
  });
}
