// SPDX-License-Identifier: Apache-2.0
// `init --ci`: writes a CI job that runs `countersign check`. Existing files are never changed.
// gitlab.ts, github.ts and pre_commit.ts generate the files, with the types of job.ts.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { realPath, workTreeOf } from '../../../engine/render/root.ts';
import { findInstallation } from '../../../project/installation.ts';
import { makeFolder, write } from '../../../project/ledger/state.ts';
import { type GitSource, npmAddress, sourceOfInstallation } from '../../../project/source.ts';
import { UsageError } from '../../exit.ts';
import type { Io } from '../../io.ts';
import type { CheckScope } from '../scope.ts';
import { githubJob } from './github.ts';
import { gitlabJob } from './gitlab.ts';
import { type Job, type JobFile, SOURCE_VARIABLE } from './job.ts';
import { preCommitJob } from './pre_commit.ts';

const JOBS = { gitlab: gitlabJob, github: githubJob, 'pre-commit': preCommitJob };

/** A service or tool that `init --ci` writes a job for. */
export type CiName = keyof typeof JOBS;

const isCi = (name: string): name is CiName => Object.hasOwn(JOBS, name);

/** The value of `--ci`. @throws {UsageError} */
export function ciNamed(name: string | undefined): CiName | undefined {
  if (name === undefined || isCi(name)) return name;
  throw new UsageError(
    `--ci ${JSON.stringify(name)} is not known`,
    `use one of: ${Object.keys(JOBS).join(', ')}`,
  );
}

/**
 * Writes the job and returns the lines to print: one for each file, and then notes.
 * @param root the folder of the installation whose source the job installs
 */
export function writeJob(
  directory: string,
  ci: CiName,
  scopes: readonly CheckScope[],
  { env }: Pick<Io, 'env'>,
  root = findInstallation().root,
): readonly string[] {
  const source = sourceOfInstallation(root, env);
  const existing = (path: string): string | undefined => {
    const file = join(directory, path);
    return statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file, 'utf8') : undefined;
  };
  const template = (path: string): string => readFileSync(join(root, 'deploy', path), 'utf8');
  const job: Job = JOBS[ci]({ scopes, source, template, existing });
  const { own, entry, addition, notes = [] } = job;
  const unsafe = [...own, entry].filter(({ path }) => FOREIGN_PACKAGE.test(existing(path) ?? ''));
  return [
    ...own.map((file) => writeAndDescribe(directory, file, 'what the job does')),
    writeNew(directory, entry)
      ? `${join(directory, entry.path)}: runs the job for each change; commit it`
      : `${join(directory, entry.path)}: exists and was not changed; add this to it:\n\n${addition}`,
    ...[...notes, ...sourceNotes(source, job)].map((note) => `note: ${note}`),
    ...subfolderWarnings(directory, entry),
    ...unsafe.map(
      ({ path }) =>
        `warning: ${join(directory, path)} installs "countersign" from the npm registry, where anybody can take that name: remove that job, and run this command again`,
    ),
  ];
}

/** Matches jobs that install "countersign" from the npm registry, as `init` once wrote them. Anybody could publish under that name. */
const FOREIGN_PACKAGE = /(?:--global |')countersign@\d/;

/** A job below the top of the repository never runs, and nothing else would say so. */
function subfolderWarnings(directory: string, { path }: JobFile): readonly string[] {
  const top = workTreeOf(directory);
  if (top === undefined || top === realPath(directory)) return [];
  return [
    `warning: the job does not run yet, because ${path} is read only at the top of the repository: move the job's files to ${JSON.stringify(top)}, and let it run countersign in this folder`,
  ];
}

function sourceNotes(source: GitSource | undefined, { variablePlace }: Job): readonly string[] {
  if (source === undefined)
    return [
      `this installation has no Git address, so the job requires the variable ${SOURCE_VARIABLE}: set it ${variablePlace}`,
      `${SOURCE_VARIABLE} is the Git address of Countersign (git+https://HOST/PATH.git#COMMIT), or the address of a file made by npm pack`,
    ];
  return [
    `the job installs Countersign from ${npmAddress(source)}, so it must be able to read that repository`,
    ...(source.isUnpushed ? ['that commit may exist only in your clone of Countersign: push it first'] : []),
  ];
}

const writeAndDescribe = (directory: string, file: JobFile, purpose: string): string =>
  `${join(directory, file.path)}: ${writeNew(directory, file) ? purpose : 'exists and was not changed'}`;

/** Writes a file, unless one has its name. */
function writeNew(directory: string, { path, text }: JobFile): boolean {
  const file = join(directory, path);
  if (existsSync(file)) return false;
  makeFolder(dirname(file));
  write(file, text, 0o644);
  return true;
}
