// SPDX-License-Identifier: Apache-2.0
// What `helm push` and `flux push artifact` store in a real registry is downloaded, pinned and found again.
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined } from '../../base/error.ts';
import type { Fetched, Remote } from '../../engine/render/remote.ts';
import { openRemotes } from '../../project/remote/index.ts';
import { digestOf } from '../attest/oci/registry.ts';
import { expectSame } from '../cluster/checks/tally.ts';
import { program } from '../cluster/programs.ts';
import { LISTED } from '../remote/servers.ts';
import { expectOutcome, run, type Scene, write } from './scene.ts';

/** Downloads a remote into an empty cache. The lock file stays. */
async function fetched({ directory }: Scene, remote: Remote): Promise<Fetched> {
  const homeDirectory = join(directory, 'remotes');
  rmSync(join(homeDirectory, '.cache'), { recursive: true, force: true });
  const opened = openRemotes({
    ...{
      lock: join(homeDirectory, 'countersign.lock'),
      plainHttp: true,
      privateHosts: [],
      registries: LISTED,
    },
    host: { now: () => new Date(), env: {}, homeDirectory, userId: undefined },
  });
  orUndefined(() => opened.find(remote));
  await opened.download(() => undefined);
  opened.saveLock({ prune: false });
  return opened.find(remote);
}

export async function remotes(scene: Scene): Promise<void> {
  const { directory, registry, tally } = scene;
  await tally.check('a chart of helm push is found by a range, and as an artifact', async () => {
    const repository = `oci://${registry}/charts`;
    for (const version of ['1.1.0', '1.2.0+up', '2.0.0']) {
      write(scene, { 'remotes/web/Chart.yaml': `{apiVersion: v2, name: web, version: ${version}}` });
      expectOutcome(run(scene, program('helm'), 'package', 'remotes/web'), 0);
      expectOutcome(run(scene, program('helm'), 'push', `web-${version}.tgz`, repository, '--plain-http'), 0);
    }
    const wanted = [
      `${repository}/web:1.2.0+up`,
      digestOf(readFileSync(join(directory, 'web-1.2.0+up.tgz'))),
    ];
    for (const remote of [
      { kind: 'chart', repository, name: 'web', version: '^1' },
      { kind: 'artifact', url: `${repository}/web`, semver: '1.x' },
    ] as const) {
      const { name, digest } = await fetched(scene, remote);
      expectSame(remote.kind, [name, digest], wanted);
    }
    return undefined;
  });
  await tally.check(
    'an artifact of flux push is unpacked, and stays as pinned when its tag moves',
    async () => {
      const url = `oci://${registry}/manifests`;
      const flags = ['--path=remotes/flux', '--source=https://git.example/app', '--revision=main'];
      for (const text of ['first', 'second']) {
        write(scene, { 'remotes/flux/deploy/a.yaml': text });
        expectOutcome(run(scene, program('flux'), 'push', 'artifact', `${url}:latest`, ...flags), 0);
        const { path } = await fetched(scene, { kind: 'artifact', url });
        expectSame('the file', readFileSync(join(path, 'deploy/a.yaml'), 'utf8'), 'first');
      }
      return undefined;
    },
  );
}
