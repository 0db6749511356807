// SPDX-License-Identifier: Apache-2.0
// The image contains nothing of the machine that built it.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../cluster/api.ts';
import { expectSame, type Tally } from '../cluster/checks/tally.ts';
import { type Container, must } from './buildah.ts';

const OF_THE_MACHINE = [
  'etc/hostname',
  'etc/resolv.conf',
  'etc/apt/sources.list',
  'etc/apt/sources.list.d',
  'etc/apt/apt.conf.d/99mmdebstrap',
  'app/package-lock.json',
  'app/node_modules/.package-lock.json',
];

/** Runs before any command, because a runtime adds files such as /etc/resolv.conf to a container. */
export async function contents({ root }: Container, tally: Tally): Promise<void> {
  await tally.check('the image has no file that describes the machine that built it', async () => {
    const present = OF_THE_MACHINE.filter((path) => existsSync(join(root, path)));
    expectSame('files', present, []);
    return `${(await must('du', '-sm', root)).split('\t')[0]} MB`;
  });

  await tally.check('its settings name no package source of that machine', async () => {
    const sources = await must('apt-get', 'indextargets', '--format', '$(SITE)');
    const urls = [...sources.split('\n'), await must('npm', 'config', 'get', 'registry')];
    const hosts = new Set(urls.flatMap((url) => URL.parse(url)?.hostname ?? []));
    const folders = ['etc', 'var', 'root', 'home'].map((folder) => join(root, folder));
    const found = await run('grep', ['-rlF', ...[...hosts].flatMap((host) => ['-e', host]), ...folders]);
    expectSame('files', { code: found.code, files: found.stdout }, { code: 1, files: '' });
    return undefined;
  });

  await tally.check("it trusts exactly the CAs of Debian's package", async () => {
    const folder = join(root, 'usr/share/ca-certificates/mozilla');
    const certificatesOf = (file: string): string[] =>
      readFileSync(file, 'utf8').match(/-----BEGIN CERTIFICATE-----[^-]+/g) ?? [];
    const packaged = readdirSync(folder).flatMap((file) => certificatesOf(join(folder, file)));
    const trusted = certificatesOf(join(root, 'etc/ssl/certs/ca-certificates.crt'));
    expectSame('certificates', trusted.sort(), packaged.sort());
    return `${trusted.length} CAs`;
  });

  await tally.check('no program in it changes its user or group', async () => {
    expectSame('files', await must('find', root, '-type', 'f', '-perm', '/6000'), '');
    return undefined;
  });
}
