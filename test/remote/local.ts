// SPDX-License-Identifier: Apache-2.0
// A `FindRemote` that answers from local folders and files, for tests of renderers.
import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { addressOf, type FindRemote, notFetched, type Remote } from '../../engine/render/remote.ts';
import { digestOf } from '../attest/oci/registry.ts';

/**
 * Makes a `FindRemote`. The keys are addresses as `addressOf` prints them, with or without the version, such as
 * `https://charts.example/web 1.2.3` or `https://git.example/base`. Any other remote is not fetched. `asked` lists every request.
 */
export function findLocal(
  paths: Readonly<Record<string, string>>,
): FindRemote & { readonly asked: Remote[] } {
  const asked: Remote[] = [];
  const find: FindRemote = (remote, at) => {
    asked.push(remote);
    const address = addressOf(remote);
    const stated = paths[address] ?? paths[address.replace(/ .*/, '')];
    if (stated === undefined) throw notFetched(remote, at);
    const path = resolve(stated);
    const root = statSync(path).isDirectory() ? path : dirname(path);
    const name = address.replace(' ', remote.kind === 'git' ? '@' : ':');
    return { path, root, name, digest: digestOf(Buffer.from(path)) };
  };
  return Object.assign(find, { asked });
}
