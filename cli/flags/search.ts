// SPDX-License-Identifier: Apache-2.0
// Flags that say which files of a folder are checked.
import { relative, resolve } from 'node:path';
import { excluderOf } from '../../project/discover/exclude.ts';
import type { Host } from '../../project/host.ts';
import type { LoadedProject } from '../../project/project.ts';
import { isCacheOf } from '../../project/remote/index.ts';
import type { Args, Flags } from '../args.ts';

export const SEARCH_FLAGS = {
  exclude: {
    value: 'GLOB',
    multiple: true,
    help: 'leave out files and folders that match, such as vendor or deploy/old/**, in addition to "exclude" of the Project',
  },
  'explain-files': { help: 'list the files that are left out, with the reason' },
} as const satisfies Flags;

/**
 * Tells whether `--exclude` or the Project leaves a path out, or it is a team's file or the cache of remotes.
 * Patterns of the Project begin at its own folder.
 */
export function isExcludedBy(
  args: Args,
  found: LoadedProject | undefined,
  host: Host,
): (path: string) => boolean {
  const given = excluderOf(args.list('exclude'), '.');
  const ofProject = excluderOf(found?.project.exclude ?? [], relative('.', found?.directory ?? '.'));
  const isCache = isCacheOf(host);
  const teamFiles = new Set(found?.project.teamFiles?.map((file) => resolve(file)));
  return (path) => given(path) || ofProject(path) || isCache(path) || teamFiles.has(resolve(path));
}
