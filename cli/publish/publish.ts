// SPDX-License-Identifier: Apache-2.0
// `countersign publish`: uploads a change bundle or a signed statement to the record sources that the webhook reads, or a Project to a
// registry. items.ts verifies the first two, targets.ts stores them, and project.ts signs and pushes a Project.

import { oneLine } from '../../base/escape/log.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import { type Args, type Command, withTopic } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { REGISTRY_FLAGS } from '../flags/bundles.ts';
import { hostOf, type Io } from '../io.ts';
import { askedProject, refuseServerFlags } from '../server/asked.ts';
import { hasServer } from '../server/find.ts';
import { ASKING_FLAGS } from '../server/flags.ts';
import { readVerifiedItem } from './items.ts';
import { PROJECT_FLAGS, publishProject } from './project.ts';
import { putAll, targetsOf } from './targets.ts';

export const publish: Command = {
  name: 'publish',
  summary: 'Sends a change bundle, a signed statement or the Project to a place that clusters read.',
  positionals: 'BUNDLE|STATEMENT.json|PROJECT.yaml [TARGET]',
  details:
    'TARGET is oci://REGISTRY/REPOSITORY, a folder, or the PostgreSQL URL of a ledger. Default: the recordSources of the Project, and for a statement also its server.\nExit code 1 means that it does not verify against the Project, and nothing was published. Publishing it twice changes nothing.\nA Project is signed with --key, and goes to oci://REGISTRY/REPOSITORY:TAG with its policies, data and statements.',
  flags: {
    project: {
      value: 'FILE',
      help: 'the Project to verify against (default countersign.yaml in this folder, if there is one)',
    },
    earlier: { help: 'publish a change that can no longer start, for clusters where it already runs' },
    ...REGISTRY_FLAGS,
    ...ASKING_FLAGS,
    ...withTopic('publishing a Project', PROJECT_FLAGS),
  },
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  const [path, target, more] = args.positionals;
  if (path === undefined || more !== undefined)
    throw new UsageError(
      'publish takes one change bundle, statement or Project, and at most one target',
      'countersign publish change/ oci://registry.example/shop/changes',
    );
  const reader = openYamlReader(findInstallation().toolchain);
  if (/\.ya?ml$/i.test(path)) {
    refuseFlags(args, ['project', 'earlier'], 'a Project is published');
    refuseServerFlags(args, ['key']);
    return publishProject({ path, target, reader }, args, io);
  }
  const found = findProject(args.text('project'), reader);
  const signing = Object.keys(PROJECT_FLAGS).filter((flag) => flag !== 'key' || !hasServer(found?.project));
  refuseFlags(args, signing, 'only a Project is signed when it is published');
  // The server takes statements. It makes its change bundles itself.
  const asked = target === undefined && /\.json$/i.test(path) ? askedProject(args, found) : undefined;
  if (asked === undefined) refuseServerFlags(args);
  const targets = targetsOf(target, found, asked !== undefined);
  if (targets.every(({ kind }) => kind !== 'registry'))
    refuseFlags(args, Object.keys(REGISTRY_FLAGS), 'no target is oci://…');
  const { item, refusal } = await readVerifiedItem(path, {
    found,
    now: io.now(),
    isEarlier: args.has('earlier'),
    isForServer: asked !== undefined && targets.length === 0,
  });
  if (refusal !== undefined) {
    io.err(`refused: ${oneLine(`${JSON.stringify(path)} was not published: ${refusal.message}`)}\n`);
    if (refusal.remedy !== undefined) io.err(`hint: ${oneLine(refusal.remedy)}\n`);
    return 1;
  }
  if (found === undefined)
    hostOf(io).warn(
      `the signature of ${JSON.stringify(path)} was not verified, because there is no Project`,
      'name one with --project FILE; each cluster verifies it anyway',
    );
  await putAll(item, targets, { args, io, found, asked });
  return 0;
}

function refuseFlags(args: Args, flags: readonly string[], why: string): void {
  const idle = flags.find((flag) => args.has(flag));
  if (idle !== undefined) throw new UsageError(`--${idle} has no effect: ${why}`, 'leave it out');
}
