// SPDX-License-Identifier: Apache-2.0
// Writes the record of a released change with its objects and approvals, and makes the command that verifies it offline.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { orUndefined } from '../../base/error.ts';
import { shellWord } from '../../base/escape/shell.ts';
import { ignoreInGit } from '../../base/files/gitignore.ts';
import {
  type ChangeFiles,
  changeFilesOf,
  OBJECTS_FILE,
  RECORD_FILE,
} from '../../engine/delivery/bundle/files.ts';
import { claimedRecord } from '../../engine/delivery/bundle/record.ts';
import { idOf } from '../../engine/delivery/request/state.ts';
import { writeChange } from '../../project/changes/write.ts';
import { PROJECT_FILE } from '../../project/project.ts';
import { UsageError } from '../exit.ts';
import { projectFiles } from '../install/files.ts';
import { hostOf } from '../io.ts';
import { approvalRefusal } from '../wait/change.ts';
import type { Change, Deployment } from './deployment.ts';

/** A change bundle on the disk. */
export interface KeptRecord {
  readonly path: string;
  readonly files: ChangeFiles;
}

export const commandOf = (...words: readonly string[]): string =>
  ['countersign', ...words].map(shellWord).join(' ');

export const projectFlag = ({ args }: Pick<Deployment, 'args'>): readonly string[] =>
  args.list('project').flatMap((file) => ['--project', file]);

/** Writes to `--bundle`, or else into a folder beside the Project that Git ignores. */
export function keepRecord(change: Change, { args, found, environment }: Deployment): KeptRecord {
  const { listing, objects, record } = change.content;
  const statements = change.view.statements.map((text) => Buffer.from(text, 'base64'));
  const files = new Map(
    changeFilesOf({ listing, documents: [], record: Buffer.from(`${JSON.stringify(record)}\n`), statements }),
  );
  files.set(OBJECTS_FILE, Buffer.from(objects));
  const usual = relative('.', join(found.directory, '.countersign', 'deployed', idOf(change)));
  const path = args.text('bundle') ?? ownFolder(usual, environment.name);
  if (!args.has('bundle')) {
    mkdirSync(dirname(path), { recursive: true });
    ignoreInGit(dirname(path), ['*']);
  }
  writeChange(path, files);
  return { path, files };
}

/** The same objects have the same id in each environment, and the record of one must not replace that of another. */
export function ownFolder(usual: string, environment: string): string {
  const earlier = orUndefined(() => claimedRecord(readFileSync(join(usual, RECORD_FILE)))?.environment);
  return (earlier ?? environment) === environment
    ? usual
    : `${usual}-${encodeURIComponent(environment).replace('*', '%2A')}`;
}

/**
 * The command must work on later days too. So it names the record's time, because a record counts for only some hours until it is applied.
 * It also names a copy of the Project, whose people and settings may change.
 */
export async function verifyCommand(
  { predicate: { time } }: Change,
  { path, files }: KeptRecord,
  run: Deployment,
): Promise<string> {
  const { args, io, found, environment } = run;
  const refusal = await approvalRefusal(
    { files, environment: environment.name },
    { found, cluster: environment.cluster, now: new Date(time) },
  );
  if (refusal !== undefined)
    hostOf(io).warn(
      `this Project does not verify the record: ${refusal.message}`,
      `verify it with the countersign.yaml that the server had at ${time}`,
    );
  const copy = args.has('bundle') || refusal !== undefined ? undefined : copyProject(`${path}.project`, run);
  return commandOf(
    'verify',
    'change',
    path,
    '--env',
    environment.name,
    '--at',
    time,
    ...(copy === undefined ? projectFlag(run) : ['--project', copy]),
  );
}

/** Undefined if the Project names files outside its folder. */
function copyProject(folder: string, { args, found, reader }: Deployment): string | undefined {
  try {
    const { text, files } = projectFiles(
      readFileSync(args.text('project') ?? PROJECT_FILE, 'utf8'),
      found,
      reader,
    );
    // The file of a former team would still match `include`.
    rmSync(folder, { recursive: true, force: true });
    for (const [name, content] of [...files, [PROJECT_FILE, text]] as const) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), content);
    }
    return join(folder, PROJECT_FILE);
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}
