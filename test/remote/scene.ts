// SPDX-License-Identifier: Apache-2.0
// A user with an empty home folder and a repository, for tests of downloads.
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach } from '@jest/globals';
import { failureOf } from '../../base/error.ts';
import { readLock } from '../../engine/policy/release/index.ts';
import type { Fetched, Remote } from '../../engine/render/remote.ts';
import { openRemotes, type RemoteOptions, type Remotes } from '../../project/remote/index.ts';
import { LISTED } from './servers.ts';

type Options = Partial<RemoteOptions> & { readonly env?: Readonly<Record<string, string>> };

/** Asks for remotes, and downloads those that are missing. */
export async function download(remotes: Remotes, ...wanted: readonly Remote[]): Promise<void> {
  for (const remote of wanted) outcomeOf(remotes, remote);
  await remotes.download(() => undefined);
}

/** The name that `find` gives, or its error. */
export function outcomeOf(remotes: Remotes, remote: Remote): unknown {
  try {
    return remotes.find(remote).name;
  } catch (error) {
    return failureOf(error);
  }
}

/** Gives each test of a file a new home folder. */
export function useScene() {
  let home = '';
  beforeEach(() => {
    home = realpathSync(mkdtempSync(join(tmpdir(), 'countersign-remote-')));
  });
  afterEach(() => rmSync(home, { recursive: true, force: true }));
  const at = (path: string): string => join(home, path);
  const options = ({ env, ...more }: Options = {}): RemoteOptions => ({
    ...{ lock: at('countersign.lock'), plainHttp: true, privateHosts: [], registries: LISTED },
    host: {
      ...{ now: () => new Date(), homeDirectory: home, userId: undefined },
      env: { PATH: process.env['PATH'], HOME: home, GIT_CONFIG_NOSYSTEM: '1', XDG_CONFIG_HOME: home, ...env },
    },
    ...more,
  });
  const open = (more?: Options): Remotes => openRemotes(options(more));
  /** Does what one run of `countersign fetch` does. */
  async function run(remote: Remote, more?: Options): Promise<Remotes> {
    const remotes = open(more);
    await download(remotes, remote);
    remotes.saveLock({ prune: false });
    return remotes;
  }
  return {
    ...{ at, options, open, run },
    fetch: async (remote: Remote, more?: Options): Promise<Fetched> => (await run(remote, more)).find(remote),
    outcome: async (remote: Remote, more?: Options): Promise<unknown> =>
      outcomeOf(await run(remote, more), remote),
    pins: (): object =>
      existsSync(at('countersign.lock'))
        ? Object.fromEntries(readLock(readFileSync(at('countersign.lock'), 'utf8'), 'lock').remotes ?? [])
        : {},
    dropCache: (): void => rmSync(at('.cache'), { recursive: true }),
    write(path: string, text: string, mode = 0o644): string {
      mkdirSync(dirname(at(path)), { recursive: true });
      writeFileSync(at(path), text, { mode });
      return at(path);
    },
  };
}
