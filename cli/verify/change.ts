// SPDX-License-Identifier: Apache-2.0
// `countersign verify change`: runs the webhook's verification of a change bundle offline, and prints each step.

import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import { plural } from '../../base/text.ts';
import type { Environment } from '../../engine/config/project.ts';
import {
  type ApprovedSet,
  claimedRecord,
  RECORD_FILE,
  type Refusal,
} from '../../engine/delivery/bundle/index.ts';
import { type PolicyInForce, policiesInForce } from '../../engine/evaluate/binding.ts';
import { openYamlReader, type YamlReader } from '../../engine/toolchain/yaml.ts';
import { readChange } from '../../project/changes/read.ts';
import { verifyChange } from '../../project/changes/verify.ts';
import { findInstallation } from '../../project/installation.ts';
import { statementsFolder } from '../../project/people/standing.ts';
import { statementFiles } from '../../project/people/statements.ts';
import { findProject, type LoadedProject } from '../../project/project.ts';
import { type Args, type Command, onlyArgument } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { bundleSettings } from '../flags/bundles.ts';
import { policiesFromFlags } from '../flags/policies.ts';
import { environmentOf, OF_CLUSTER_FLAG } from '../flags/project.ts';
import { formatOf } from '../flags/values.ts';
import type { Io } from '../io.ts';
import { type CheckWithRemedy, processChecks } from './process.ts';
import { checksText, parseAtFlag } from './record.ts';

export const verifyChangeCommand: Command = {
  name: 'verify change',
  summary: 'Verifies a change bundle as a cluster does before it admits the first object.',
  positionals: 'BUNDLE',
  details: [
    'BUNDLE is the folder or .tar.gz of check --bundle. It needs no server and no ledger, only the Project and its policies.',
    'It also verifies and shows the soak in each earlier environment, the metrics, the freezes and each lift.',
    'Exit code: 0 the change may be applied; 1 it may not; 2 and above are errors.',
  ].join('\n'),
  flags: {
    project: {
      value: 'FILE',
      help: 'Project with the keys, logs and people to trust (default countersign.yaml in this folder)',
    },
    env: {
      value: 'NAME',
      help: 'environment that the change must be for (default: the only one of the Project)',
    },
    ...OF_CLUSTER_FLAG,
    at: {
      value: 'TIME',
      help: 'when the change is, or was, first applied (2026-11-24T12:00:00Z; default now)',
    },
    approvals: {
      value: 'DIR',
      multiple: true,
      help: 'folder with further signed statements, such as revocations',
    },
    'no-policies': {
      help: "do not compare the record's policies with the Project's, for example if these are in a registry",
    },
    format: { value: 'text|json', help: 'how to print the result' },
  },
  run,
};

const USAGE = 'countersign verify change BUNDLE --project FILE --env NAME';

async function run(args: Args, io: Io): Promise<ExitCode> {
  const path = onlyArgument(args, 'exactly one change bundle is required', USAGE);
  const format = formatOf(args, ['text', 'json']);
  const at = parseAtFlag(args.text('at'));
  const reader = openYamlReader(findInstallation().toolchain);
  const found = findProject(args.text('project'), reader);
  const environment = environmentOf(args, found?.project);
  if (found === undefined || environment === undefined)
    throw new UsageError('a Project with an environment is required', USAGE);
  const files = readChange(path);
  const own = statementsFolder(found);
  const now = at ?? io.now();
  const set = await verifyChange(files, {
    ...{ found, now, knownUntil: at, environments: [environment] },
    cluster: args.text('cluster') ?? environment.cluster,
    policies: new Map([[environment.name, await policiesOf({ found, environment, reader }, args, io)]]),
    // `true` marks the Project's own folder: a revocation, rejection or lock there that does not verify fails the check.
    statements: [
      ...(own === undefined ? [] : statementFiles(own, true)),
      ...args.list('approvals').flatMap((folder) => statementFiles(folder, false)),
    ],
  });
  const stated = claimedRecord(files.get(RECORD_FILE) ?? new Uint8Array())?.environment;
  const elsewhere = {
    message: `it is for environment ${JSON.stringify(stated)}, not for ${JSON.stringify(environment.name)}`,
  };
  // `verifyChange` returns undefined for a record of another environment.
  const results =
    set === undefined
      ? [result('record', elsewhere, '')]
      : resultsOf(set, now, args, (one) =>
          processChecks(one, { files, project: found.project, environment, now }),
        );
  const checks = results.map(({ name, holds, detail }) => ({ name, holds, detail }));
  const verified = checks.every(({ holds }) => holds);
  const output = {
    change: path,
    verified,
    checks,
    ...(set && set.refusal === undefined && { set: summaryOf(set) }),
  };
  io.out(
    format === 'json'
      ? `${jsonText(output, 2)}\n`
      : checksText(path, checks, verified ? 'verified, approved' : 'not verified as approved'),
  );
  for (const remedy of new Set(results.flatMap((one) => one.remedy ?? [])))
    io.err(`hint: ${oneLine(remedy)}\n`);
  return verified ? 0 : 1;
}

/**
 * The references of the environment's policies, which the record must name too. The policies are compiled without a cache, because
 * verification never relies on one. An empty list (`--no-policies`) skips the comparison.
 */
async function policiesOf(
  {
    found,
    environment,
    reader,
  }: { readonly found: LoadedProject; readonly environment: Environment; readonly reader: YamlReader },
  args: Args,
  io: Io,
): Promise<readonly PolicyInForce[]> {
  if (args.has('no-policies')) return [];
  const { prepare } = await import('../../project/policies/prepare.ts');
  const request = {
    project: found.project,
    environment,
    ...policiesFromFlags(args, reader),
    bundles: bundleSettings(args, io, found),
  };
  return policiesInForce((await prepare(request, findInstallation(), reader)).rules);
}

const result = (name: string, refusal: Refusal | undefined, detail: string): CheckWithRemedy =>
  refusal === undefined
    ? { name, holds: true, detail }
    : { ...refusal, name, holds: false, detail: refusal.message };

/**
 * One line for each step. `refusal` means that the record never counts, so nothing else is shown. `startRefusal` forbids only the first
 * apply (a rejection, missing approvals, another Project or policies), and `startBy` is its deadline.
 */
function resultsOf(
  set: ApprovedSet,
  now: Date,
  args: Args,
  ofProcess: (set: ApprovedSet) => readonly CheckWithRemedy[],
): readonly CheckWithRemedy[] {
  if (set.refusal !== undefined) return [result('record', set.refusal, '')];
  const { objects, deletes, approvers, application, revision, time, startBy = time } = set;
  const about = [
    plural(objects.size, 'object'),
    ...(deletes.size === 0 ? [] : [`${deletes.size} to be deleted`]),
    ...(application === undefined ? [] : [`application ${JSON.stringify(application)}`]),
    ...(revision === undefined ? [] : [`revision ${JSON.stringify(revision)}`]),
  ];
  const policies = args.has('no-policies') ? ' (policies not compared)' : ' and its policies';
  const people = approvers.length === 0 ? '' : `, approved by ${approvers.join(', ')}`;
  const late = {
    message: `it had to be applied by ${startBy}`,
    remedy: 'if it was first applied earlier, pass --at TIME',
  };
  return [
    result(
      'record',
      undefined,
      `${set.id} allows the set in ${JSON.stringify(set.environment)}; a trusted key signed it, and a trusted log contains it`,
    ),
    result('set', undefined, `${about.join(', ')}, sha256:${set.digest}`),
    result('decision', set.startRefusal, `made under the Project${policies}${people}`),
    ...ofProcess(set),
    result('revocation', set.revoked, 'none among the statements that were read'),
    result(
      'time',
      now.getTime() > Date.parse(startBy) ? late : undefined,
      `decided at ${time}, must first be applied by ${startBy}`,
    ),
  ];
}

/** The set for the JSON output, without its refusals, which `checks` already reports. */
function summaryOf({
  objects,
  deletes,
  images,
  refusal: _none,
  startRefusal: _start,
  revoked: _revoked,
  restsOn: _restsOn,
  ...facts
}: ApprovedSet): object {
  return {
    ...facts,
    objects: [...objects].map(([id, { digest }]) => ({ id, digest })),
    deletes: [...deletes],
    images: [...images],
  };
}
