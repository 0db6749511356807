// SPDX-License-Identifier: Apache-2.0
// `countersign init`: creates a Project with its key and ledger. It can also write a CI job, and accept the existing findings.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { newestVersion } from '../../engine/policy/packs/versions.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { write } from '../../project/ledger/state.ts';
import { findProject, PROJECT_FILE } from '../../project/project.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { ACCEPT_FLAGS } from './accept_flags.ts';
import { allowingAccepted } from './accepted_text.ts';
import { ciNamed, writeJob } from './ci/index.ts';
import { guess } from './guess/guess.ts';
import { projectText } from './project_text.ts';
import { protectedNames, recordNotes } from './record_text.ts';
import { type CheckScope, scopesOf, WHOLE } from './scope.ts';
import { createState } from './state.ts';
import { filesMade, nextCommand, releaseNotes, unseenNotes } from './summary.ts';
import { survey } from './survey/survey.ts';
import { TEMPLATE, writeTemplate } from './template.ts';

export const init: Command = {
  name: 'init',
  summary:
    'Creates a working Project: countersign.yaml, a signing key, a ledger, and the trust file to verify with.',
  positionals: '[DIR|PATH…]',
  details: [
    'Environments, paths, namespaces and registries are guessed from the files of the folder and from the current context of kubectl.',
    'Remote charts and bases are fetched for that, and pinned in countersign.lock. No cluster is asked. Other files are not changed.',
    'With --accept-existing, PATH… are the manifests to check, as for countersign check, and the Project may exist already.',
  ].join('\n'),
  flags: {
    ci: {
      value: 'gitlab|github|pre-commit',
      help: 'write a job that checks each change; also for a folder that has a Project',
    },
    offline: { help: 'fetch no remote charts and bases; their namespaces and registries are then missing' },
    template: {
      value: TEMPLATE,
      excludes: ['ci', 'offline', 'accept-existing'],
      help: 'guess nothing: write a commented deployment project with two teams and three tiers, and no key',
    },
    ...ACCEPT_FLAGS,
  },
  first: ['ci', 'template', 'accept-existing', 'accept-new', 'env'],
  run,
};

/**
 * Accepts findings if asked, creates the Project unless there is one, and writes the job of `--ci`. Without either flag, an existing
 * Project is an error. `--template` only copies files.
 */
async function run(args: Args, io: Io): Promise<ExitCode> {
  const template = args.text('template');
  if (template !== undefined) {
    io.out(`${writeTemplate(template, directoryOf(args)).join('\n')}\n`);
    return 0;
  }
  const ci = ciNamed(args.text('ci'));
  const isAccepting = args.has('accept-existing');
  if (isAccepting) await accept(args, io);
  if (isAccepting && ci === undefined) return 0;
  const directory = isAccepting ? '.' : directoryOf(args);
  const project = join(directory, PROJECT_FILE);
  const isThere = existsSync(project);
  if (isThere && ci === undefined) throw exists(project);
  const { scopes, lines, next } = isThere
    ? { scopes: scopesIn(project), lines: [], next: [] }
    : await createProject(directory, args, io);
  const job = ci === undefined ? [] : writeJob(directory, ci, scopes, io);
  io.out([...lines, ...job, ...next, ''].join('\n'));
  return 0;
}

/** Accepts the findings of today in the Project of this folder, which is created if there is none. */
async function accept(args: Args, io: Io): Promise<void> {
  const { acceptExisting } = await import('./accept.ts');
  await acceptExisting(args, io, async () => {
    const { lines } = await createProject('.', args, io, allowingAccepted);
    io.out(`${lines.join('\n')}\n`);
  });
}

/** The result of creating a Project: the checks of a CI job, and the lines to print. */
interface CreatedProject {
  readonly scopes: readonly CheckScope[];
  readonly lines: readonly string[];
  readonly next: readonly string[];
}

/** @param adapt changes the text of the Project before it is written */
async function createProject(
  directory: string,
  args: Args,
  io: Io,
  adapt = (text: string): string => text,
): Promise<CreatedProject> {
  const project = join(directory, PROJECT_FILE);
  const repository = await survey(directory, args, io, findInstallation());
  const guesses = guess(repository);
  const state = await createState(directory, io);
  const version = newestVersion(findInstallation().policies, 'baseline');
  write(project, adapt(projectText(guesses, version, state)), 0o644);
  const command = nextCommand(directory, repository.sightings.length === 0);
  const lines = [
    ...filesMade(directory, project),
    ...recordNotes(protectedNames(guesses), project),
    ...releaseNotes(guesses, repository),
    ...unseenNotes(repository.unseen ?? []),
  ];
  return { scopes: [WHOLE], lines, next: ['', `next: ${command}`] };
}

/** The checks of a CI job for an existing Project. */
const scopesIn = (project: string): readonly CheckScope[] =>
  scopesOf(findProject(project, openYamlReader(findInstallation().toolchain))?.project.environments ?? []);

function directoryOf({ positionals: [directory = '.', more] }: Args): string {
  if (more !== undefined) throw new UsageError('more than one folder is given', 'countersign init [DIR]');
  return directory;
}

const exists = (project: string): UsageError =>
  new UsageError(`${JSON.stringify(project)} exists`, 'nothing was changed; to start again, remove it first');
