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
  /** Commits everything in the clone, if anything has changed, and returns the id of the last commit. */
  readonly commit: () => string;
  /** Like `commit`, and pushes too. */
  readonly push: () => string;
  /** The id of the last pushed commit. */
  readonly head: () => string;
}

/** Runs Git in a folder and returns its output. */
export function git(cwd: string, ...args: readonly string[]): string {
  return execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe' }).trim();
}

/** Creates a repository below `directory`. Files that are in `work` already are committed and pushed. */
export function createRepository(directory: string, work = join(directory, 'work')): Repository {
  const origin = join(directory, 'origin.git');
  mkdirSync(directory, { recursive: true });
  git(directory, 'init', '--bare', '--initial-branch=main', origin);
  git(directory, 'init', '--initial-branch=main', work);
  git(work, 'remote', 'add', 'origin', origin);
  const settings = { 'user.name': 'Carol', 'user.email': 'carol@example.com', 'commit.gpgsign': 'false' };
  for (const [key, value] of Object.entries(settings)) git(work, 'config', key, value);
  const head = (): string => readFileSync(join(origin, 'refs/heads/main'), 'utf8').trim();
  const commit = (): string => {
    git(work, 'add', '--all');
    if (git(work, 'status', '--porcelain') !== '') git(work, 'commit', '--message=Change the shop');
    return git(work, 'rev-parse', 'HEAD');
  };
  const push = (): string => {
    commit();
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
  git(work, 'commit', '--allow-empty', '--message=Start');
  push();
  return { origin, url: pathToFileURL(origin).href, work, write, commit, push, head };
}
