// SPDX-License-Identifier: Apache-2.0
// `countersign doctor`: examines the Project on this machine, then the webhook's setup in a cluster, and prints one line for each result.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../base/error.ts';
import type { Project } from '../../engine/config/project.ts';
import type { PackedEvaluator } from '../../engine/evaluate/packed.ts';
import { EngineError } from '../../engine/index.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { loadLock, memoryFile } from '../../project/bundles/lock.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject, type LoadedProject, stateOf } from '../../project/project.ts';
import type { Diagnosis } from '../../webhook/index.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, reportError, UsageError } from '../exit.ts';
import { kubeconfigOptions } from '../flags/kubeconfig.ts';
import { clusterProject } from '../flags/project.ts';
import { flagChoice, refuseArguments } from '../flags/values.ts';
import { hostOf, type Io, mayColour } from '../io.ts';
import { paintFor } from '../output/text/paint.ts';
import { checkedObjectName, DEFAULT_NAME } from '../serve/registration.ts';
import { policySettings } from '../serve/serve.ts';
import { PROTECTION_FLAGS, protectionSettings } from './flags.ts';
import { examineProject } from './project.ts';
import { countDiagnoses, doctorJson, doctorText } from './report.ts';

const DEFAULT_DAYS = 14;
/** The flags that imply that a cluster is examined. */
const CLUSTER_FLAGS = ['kubeconfig', 'context', 'configuration', ...Object.keys(PROTECTION_FLAGS)];

export const doctor: Command = {
  name: 'doctor',
  summary:
    'Examines the Project and the webhook of a cluster, and reports anything that would keep the cluster from recovering.',
  positionals: '',
  details: [
    'Changes nothing: the only write is a dry run. Without a kubeconfig, only the Project is examined.',
    'If an environment requires a record, doctor also lists who can get around the webhook.',
    'Exit code: 0 nothing fails; 1 something fails; 3 or 4 the Project or its policies cannot be loaded; 5 a part of the cluster cannot be read.',
  ].join('\n'),
  flags: {
    project: {
      value: 'FILE',
      help: 'the Project of the server (default countersign.yaml in this folder, if there is one)',
    },
    cluster: {
      value: 'NAME',
      help: 'name of the cluster, if environments of the Project belong to clusters',
    },
    kubeconfig: { value: 'FILE', help: 'kubeconfig of the cluster (default: the one that kubectl uses)' },
    context: { value: 'NAME', help: 'context of the kubeconfig (default the current one)' },
    configuration: {
      value: 'NAME',
      help: `name of the ValidatingWebhookConfiguration (default ${DEFAULT_NAME})`,
    },
    'no-cluster': { excludes: CLUSTER_FLAGS, help: 'examine only the Project' },
    ...PROTECTION_FLAGS,
    days: { value: 'N', help: `warn of dates within this many days (default ${DEFAULT_DAYS})` },
    format: { value: 'text|json', help: 'how to print the results' },
    'fail-on': { value: 'fail|warn', help: 'warn: exit with 1 for warnings too' },
  },
  run: runDoctor,
};

/** The results for the Project and its policies on this machine. */
interface LocalDiagnoses {
  readonly diagnoses: readonly Diagnosis[];
  readonly project?: Project;
  /** The compiled policies of all environments, which the server is expected to have. */
  readonly parts?: PackedEvaluator;
  /** Set if the Project or its policies could not be loaded: the exit code of that error. */
  readonly exit?: ExitCode;
}

/** `isBrief` only counts the results that are ok, for `install`. */
export async function runDoctor(args: Args, io: Io, isBrief = false): Promise<ExitCode> {
  refuseArguments(args, 'doctor');
  const isJson = flagChoice(args, 'format', ['text', 'json']) === 'json';
  const isStrict = flagChoice(args, 'fail-on', ['fail', 'warn']) === 'warn';
  const name = checkedObjectName('configuration', args.text('configuration') ?? DEFAULT_NAME, {
    hasDots: true,
  });
  const hasCluster = !args.has('no-cluster') && hasKubeconfig(args, io);
  const local = await examineFiles(args, io, hasCluster);
  if (local.diagnoses.length === 0 && !hasCluster)
    throw new EngineError('INPUT_EMPTY', 'there is neither a Project nor a cluster to examine', {
      hint: 'name them with --project FILE or --kubeconfig FILE',
    });
  if (!hasCluster && !args.has('no-cluster'))
    hostOf(io).note('there is no kubeconfig, so only the Project is examined');
  if (local.diagnoses.length === 0) hostOf(io).note('there is no Project, so only the cluster is examined');
  const diagnoses = [...local.diagnoses, ...(hasCluster ? await inCluster(args, name, local, io) : [])];
  io.out(isJson ? doctorJson(diagnoses, io.now()) : doctorText(diagnoses, paintFor(mayColour(io)), isBrief));
  const { fail, warn, unknown } = countDiagnoses(diagnoses);
  const exit = unknown > 0 ? 5 : fail > 0 || (isStrict && warn > 0) ? 1 : 0;
  return local.exit !== undefined && local.exit > exit ? local.exit : exit;
}

/** Whether the user has named a cluster, or kubectl would find one. */
function hasKubeconfig(args: Args, { env }: Io): boolean {
  if (CLUSTER_FLAGS.some((flag) => args.has(flag))) return true;
  const home = env['HOME'] ?? env['USERPROFILE'];
  return (
    Boolean(env['KUBECONFIG'] || env['KUBERNETES_SERVICE_HOST']) ||
    (home !== undefined && existsSync(join(home, '.kube', 'config')))
  );
}

/**
 * Examines the Project and loads its policies. After an error the cluster is still examined, because a broken Project may be the reason for
 * an outage.
 */
async function examineFiles(args: Args, io: Io, hasCluster: boolean): Promise<LocalDiagnoses> {
  const days = args.text('days') ?? String(DEFAULT_DAYS);
  if (!/^\d{1,4}$/.test(days))
    throw new UsageError(
      `--days ${JSON.stringify(days)} must be a number of days`,
      `for example ${DEFAULT_DAYS}`,
    );
  const installation = findInstallation();
  // Without a cluster, the environments of all clusters are examined.
  const limited = (found: LoadedProject | undefined): LoadedProject | undefined =>
    hasCluster || args.has('cluster') ? clusterProject(args, found) : found;
  let local: LocalDiagnoses = { diagnoses: [] };
  try {
    const found = limited(findProject(args.text('project'), openYamlReader(installation.toolchain)));
    if (found === undefined) return local;
    local = {
      project: found.project,
      diagnoses: examineProject(found.project, { now: io.now(), days: Number(days) }),
    };
    const { policyLoader } = await import('../../webhook/index.ts');
    const settings = { ...policySettings(args, { installation, hasProject: true }, io), inCluster: limited };
    // Loads the policies as a server would. `memoryFile` lists the releases used so far, so that an older one is refused here too.
    const { parts } = await policyLoader(settings, { ...hostOf(io), note: () => undefined })(
      loadLock(memoryFile(stateOf(undefined, found))),
    );
    const loaded: Diagnosis = {
      subject: 'policies',
      result: 'ok',
      message: 'the policies of all environments load',
    };
    return { ...local, parts, diagnoses: [...local.diagnoses, loaded] };
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const subject = local.project === undefined ? 'project' : 'policies';
    const hint = 'standard error has the places and says what to do';
    const failed: Diagnosis = { subject, result: 'fail', message: messageOf(error), hint };
    return { ...local, exit: reportError(error, io), diagnoses: [...local.diagnoses, failed] };
  }
}

/** Examines the webhook configuration `name` against the local Project and policies. With `protection`, also lists who can bypass it. */
async function inCluster(
  args: Args,
  name: string,
  { project, parts }: LocalDiagnoses,
  io: Io,
): Promise<readonly Diagnosis[]> {
  const protection = protectionSettings(args, project);
  const { openClusterApi } = await import('../../kube/index.ts');
  const { examineCluster, examineBypasses } = await import('../../webhook/index.ts');
  const api = await openClusterApi(kubeconfigOptions(args, io));
  try {
    const found = await examineCluster({ api, name, project, parts, now: io.now() });
    // A result with the subject `cluster` means that the cluster could not be examined at all.
    const isUnreachable = found.some(({ subject }) => subject === 'cluster');
    return protection === undefined || isUnreachable
      ? found
      : [...found, ...(await examineBypasses({ api, name, project, ...protection }))];
  } finally {
    api.close();
  }
}
