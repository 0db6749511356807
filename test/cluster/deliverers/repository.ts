// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** A Git repository with the branch `main`, and a clone to work in. */
export interface Repository {
  /** The folder of the bare repository that the deliverers read. */
  readonly origin: string;
  /** The `file:` URL of `origin`. */
  readonly url: string;
  /** The folder of the clone. `git push` works there. */
  readonly work: string;
  /** Writes files into the clone. `null` deletes a file. */
  readonly write: (files: Readonly<Record<string, string | null>>) => void;
  /** Commits everything in the clone, pushes it, and returns the commit's id. */
  readonly push: () => string;
  /** The id of the last pushed commit. */
  readonly head: () => string;
}

/** Runs Git in a folder and returns its output. */
export function git(cwd: string, ...args: readonly string[]): string {
  return execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe' }).trim();
}

/** Creates a repository below `directory`. Its first commit is empty. */
export function createRepository(directory: string): Repository {
  const [origin, work] = [join(directory, 'origin.git'), join(directory, 'work')];
  mkdirSync(directory, { recursive: true });
  git(directory, 'init', '--bare', '--initial-branch=main', origin);
  git(directory, 'init', '--initial-branch=main', work);
  git(work, 'remote', 'add', 'origin', origin);
  const settings = { 'user.name': 'Carol', 'user.email': 'carol@example.com', 'commit.gpgsign': 'false' };
  for (const [key, value] of Object.entries(settings)) git(work, 'config', key, value);
  const head = (): string => readFileSync(join(origin, 'refs/heads/main'), 'utf8').trim();
  const push = (): string => {
    git(work, 'add', '--all');
    git(work, 'commit', '--allow-empty', '--message=Change the shop');
    git(work, 'push', '--set-upstream', 'origin', 'main');
    return head();
  };
  const write: Repository['write'] = (files) => {
    for (const [name, text] of Object.entries(files)) {
      const path = join(work, name);
      mkdirSync(dirname(path), { recursive: true });
      if (text === null) rmSync(path);
      else writeFileSync(path, text);
    }
  };
  push();
  return { origin, url: pathToFileURL(origin).href, work, write, push, head };
}
