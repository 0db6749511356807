// SPDX-License-Identifier: Apache-2.0
// `check --watch`: checks again whenever a manifest, a chart, a rule or the Project changes.
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject, PROJECT_FILE } from '../../project/project.ts';
import type { Args } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import type { Io } from '../io.ts';
import { watchAll } from './watch.ts';

/** The flags whose values are files that a check reads. */
const FILES = ['policy', 'data', 'parameters', 'values', 'crds', 'from', 'values-from', 'chart'] as const;

/** Runs the check again after each change. Returns the exit code of the last run. @throws {UsageError} for standard input */
export function watchInputs(
  args: Args,
  io: Io,
  run: (args: Args, io: Io) => Promise<ExitCode>,
): Promise<ExitCode> {
  if (args.positionals.includes('-'))
    throw new UsageError('--watch cannot read standard input again', 'name files or folders');
  const reports = args.list('format').flatMap((target) => target.split('=').slice(1).join('=') || []);
  return watchAll(io, pathsOf(args), () => run(args, io), reports);
}

function pathsOf(args: Args): readonly string[] {
  const inputs = args.positionals.length > 0 || args.has('from') ? args.positionals : ['.'];
  const project = args.text('project') ?? PROJECT_FILE;
  const named = [...inputs, ...FILES.flatMap((flag) => args.list(flag)), ...namedByProject(args)];
  const local = named.filter((path) => !path.startsWith('oci://'));
  return [...new Set([...local, ...(existsSync(project) ? [project] : [])])];
}

/** The policies and the teams' folders of the Project. An invalid one may be corrected anywhere in its folder; the check reports the error. */
function namedByProject(args: Args): readonly string[] {
  try {
    const found = findProject(args.text('project'), openYamlReader(findInstallation().toolchain));
    const { policies = [], teamFiles = [] } = found?.project ?? {};
    return [...policies.map(({ path }) => path), ...teamFiles.map(dirname)].filter((path) =>
      existsSync(path),
    );
  } catch {
    return [dirname(args.text('project') ?? PROJECT_FILE)].filter((path) => existsSync(path));
  }
}
