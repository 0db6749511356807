// SPDX-License-Identifier: Apache-2.0
// Containerfile builds on an image with Node and npm. The suite pulls no image, so it lends this machine's npm to our own image.
import { realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expectSame, type Tally } from '../cluster/checks/tally.ts';
import { must, openContainer } from './buildah.ts';

const FILE = join(import.meta.dirname, '..', '..', 'deploy', 'Containerfile');

/** Makes a base image: the given one as root, with Node and npm, and without Countersign. */
async function baseOf(image: string): Promise<string> {
  const npm = dirname(dirname(realpathSync(await must('which', 'npm'))));
  const name = await must('buildah', 'from', '--pull-never', image);
  await must('buildah', 'copy', name, npm, '/opt/npm');
  const script = [
    'mv "$(realpath /usr/local/bin/node)" /usr/bin/node',
    'rm -r /app /usr/local/bin/*',
    'ln -s /opt/npm/bin/npm-cli.js /usr/bin/npm',
  ].join(' && ');
  // The cache of npm has every package, because build-image.sh has just installed them.
  const offline = ['--env', 'npm_config_offline=true', '--env', 'npm_config_cache=/cache'];
  const registry = `npm_config_registry=${await must('npm', 'config', 'get', 'registry')}`;
  await must('buildah', 'config', '--user', '0', ...offline, '--env', registry, name);
  await must('buildah', 'run', '--isolation', 'chroot', name, '--', 'sh', '-c', script);
  await must('buildah', 'commit', '--rm', '--squash', name, 'localhost/base');
  return 'localhost/base';
}

export async function onBase(image: string, tarball: string, tally: Tally): Promise<void> {
  await tally.check('Containerfile builds from TARBALL and BASE, and its image runs', async () => {
    const given = [`BASE=${await baseOf(image)}`, `TARBALL=${basename(tarball)}`];
    const cache = `${await must('npm', 'config', 'get', 'cache')}:/cache`;
    await must(
      'buildah',
      ...['build', '--isolation', 'chroot', '--pull-never', '--volume', cache, '--file', FILE],
      ...given.flatMap((argument) => ['--build-arg', argument]),
      ...['--tag', 'localhost/on-base', dirname(tarball)],
    );
    const container = await openContainer('localhost/on-base');
    const manifest = '/app/node_modules/countersign/examples/shop/deploy/web.yaml';
    const { code, stdout } = await container.run([], ['check', manifest]);
    expectSame('denied', [code, stdout.includes('runs privileged')], [1, true]);
    return undefined;
  });
}
