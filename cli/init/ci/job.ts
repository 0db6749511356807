// SPDX-License-Identifier: Apache-2.0
// The types that the generators of `init --ci` share. Each turns a `JobRequest` into the files of a CI job that runs `countersign check`.

import type { GitSource } from '../../../project/source.ts';
import { type CheckScope, excludeFlags } from '../scope.ts';

/** The variable that names the source of Countersign, if the job names none. */
export const SOURCE_VARIABLE = 'COUNTERSIGN_SOURCE';

/** A file that a job needs, relative to the repository. */
export interface JobFile {
  readonly path: string;
  readonly text: string;
}

export interface JobRequest {
  /** One for each check that the job runs. */
  readonly scopes: readonly CheckScope[];
  /** The commit of Countersign that the job installs. Without one, the job requires `SOURCE_VARIABLE`. */
  readonly source: GitSource | undefined;
  /** Reads one of our own templates, by its path below `deploy/`. */
  readonly template: (path: string) => string;
  /** Reads a file of the repository; undefined if it is missing. */
  readonly existing: (path: string) => string | undefined;
}

/** The files of a job. `own` belong only to Countersign; `entry` starts the job, and may exist already. */
export interface Job {
  readonly own: readonly JobFile[];
  readonly entry: JobFile;
  /** The text to add to the entry if it exists already. */
  readonly addition: string;
  /** Where the user sets `SOURCE_VARIABLE`. */
  readonly variablePlace: string;
  readonly notes?: readonly string[];
}

/** The inputs of a template as lines of YAML. Without inputs there are no lines. */
export function inputLines(
  scope: CheckScope,
  source: string | undefined,
  key: string,
  indent: string,
  more: Readonly<Record<string, string | undefined>> = {},
): readonly string[] {
  const inputs = Object.entries({
    source,
    environment: scope.environment,
    flags: excludeFlags(scope),
    ...more,
  })
    .filter(([, value]) => value !== undefined && value !== '')
    .map(([name, value]) => `${indent}  ${name}: ${JSON.stringify(value)}`);
  return inputs.length === 0 ? [] : [`${indent}${key}:`, ...inputs];
}
