// SPDX-License-Identifier: Apache-2.0
// Limits the search of `init` through a repository. The search only serves guesses, so it skips what it cannot read.
import { accessSync, constants, lstatSync } from 'node:fs';
import { relative, sep } from 'node:path';

/** Folders of other people's code, and of files for tests. A check reads them, but their names show no environment. */
const FOR_TESTS = /^(?:tests?|e2e)\/|(?:^|\/)(?:vendor|testdata|fixtures|examples?|__[^/]+__)\//;
const MANIFEST = /\.(?:ya?ml|json|gotmpl)$/i;

export const isForTests = (path: string): boolean => FOR_TESTS.test(path);

/** A filter for the search, which also collects the paths that it lets through. */
export interface SearchLimits {
  readonly isExcluded: (path: string) => boolean;
  /** The YAML and JSON files that were searched, relative to the folder and with `/`. It grows during the search. */
  readonly files: ReadonlySet<string>;
}

export function limitsIn(directory: string): SearchLimits {
  const files = new Set<string>();
  const isExcluded = (path: string): boolean => {
    if (!isReadable(path)) return true;
    if (MANIFEST.test(path)) files.add(repositoryPath(directory, path));
    return false;
  };
  return { isExcluded, files };
}

/** Whether a path is a file or a folder that this user may read. Links may lead outside the repository. */
function isReadable(path: string): boolean {
  try {
    const status = lstatSync(path);
    accessSync(path, status.isDirectory() ? constants.R_OK | constants.X_OK : constants.R_OK);
    return status.isDirectory() || status.isFile();
  } catch {
    return false;
  }
}

/** The path of a file or a rendering relative to the repository. The name of a rendering may end with its values in brackets. */
export const repositoryPath = (directory: string, name: string): string =>
  relative(directory, name.replace(/ \(.*\)$/, ''))
    .split(sep)
    .join('/') || '.';
