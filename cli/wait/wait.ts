// SPDX-License-Identifier: Apache-2.0
// `countersign wait`: lets a pipeline wait until an approved change is applied in a cluster.
// change.ts finds the change, statements.ts and deliverers.ts are the sources of progress, follow.ts polls them, and report.ts prints the
// result.

import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject, type LoadedProject } from '../../project/project.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { kubeconfigOptions } from '../flags/kubeconfig.ts';
import { environmentOf } from '../flags/project.ts';
import type { Io } from '../io.ts';
import { parseTargets, reserveReportSpace, stageTexts } from '../output/report.ts';
import { approvalRefusal, type FollowedChange, findFollowedChange } from './change.ts';
import { delivererSource, type GitOpsObject, gitOpsObjectsOf, reconcileRequester } from './deliverers.ts';
import { durationOf, WAIT_FLAGS } from './flags.ts';
import { type FollowOptions, follow, type ProgressSource, type WaitOutcome } from './follow.ts';
import { callReceiver, type Receiver, receiverOf } from './receiver.ts';
import { isReport, REPORTS } from './report.ts';
import { ledgerSource, serverSource } from './statements.ts';

export const wait: Command = {
  name: 'wait',
  summary: 'Follows a change until it is applied, partial, denied or timed out.',
  positionals: '[BUNDLE|RECORD]',
  details: [
    "Reads the webhook's signed statements, the status of Flux or Argo CD, or both. All of them must say that the change is applied.",
    'Without a change bundle or record, it follows the newest allowed check of the environment in the ledger.',
    'Exit code: 0 applied; 1 denied; 5 a source cannot be read or verified; 6 partial, drifted, failed, or admitted but not confirmed; 7 timed out.',
  ].join('\n'),
  flags: WAIT_FLAGS,
  run,
};

const EXITS: Readonly<Record<WaitOutcome['result'], ExitCode>> = {
  applied: 0,
  denied: 1,
  admitted: 6,
  partial: 6,
  failed: 6,
  'timed-out': 7,
};

/** The change to wait for. `targets` are the Flux and Argo CD objects that apply it. */
interface Plan {
  readonly change: FollowedChange;
  readonly found: LoadedProject | undefined;
  readonly cluster: string | undefined;
  readonly targets: readonly GitOpsObject[];
  readonly receiver: Receiver | undefined;
}

async function run(args: Args, io: Io): Promise<ExitCode> {
  const times = { timeoutMs: durationOf(args, 'timeout', '15m'), graceMs: durationOf(args, 'grace', '1m') };
  const reports = reportsOf(args);
  const [targets, receiver] = [gitOpsObjectsOf(args), receiverOf(args, io)];
  const found = findProject(args.text('project'), openYamlReader(findInstallation().toolchain));
  const environment = found && environmentOf(args, found.project);
  const name = environment?.name ?? args.text('env');
  if (name === undefined)
    throw new UsageError('--env is missing', 'name the environment that the change is for');
  const change = await findFollowedChange(args, name, io);
  const cluster = args.text('cluster') ?? environment?.cluster;
  // A report that cannot be written must be noticed before the wait.
  reserveReportSpace(reports).drop();
  const refusal =
    change.refusal ?? (receiver && (await approvalRefusal(change, { found, cluster, now: io.now() })));
  const outcome =
    refusal === undefined
      ? await followPlan({ change, found, cluster, targets, receiver }, times, args, io)
      : refused(`record ${change.id} does not count: ${refusal.message}`);
  // Formats each report, and then (`place`) writes them all.
  stageTexts(reports, io, ({ format }) => (isReport(format) ? REPORTS[format](outcome, change) : '')).place();
  return EXITS[outcome.result];
}

const refused = (message: string): WaitOutcome => ({
  result: 'denied',
  seconds: 0,
  sources: [{ source: 'record', state: 'denied', message }],
});

function reportsOf(args: Args): ReturnType<typeof parseTargets> {
  const unknown = args.list('format').find((value) => !isReport(value.split('=')[0] ?? ''));
  if (unknown !== undefined)
    throw new UsageError(
      `unknown format ${JSON.stringify(unknown)}`,
      `formats are ${Object.keys(REPORTS).join(', ')}`,
    );
  const reports = parseTargets(args.list('format'));
  return reports.some(({ file }) => file === undefined) ? reports : [...reports, { format: 'text' }];
}

/** Opens the sources and polls them. `trigger` asks for a reconciliation: through Flux's Receiver, or by annotating the targets. */
async function followPlan(
  plan: Plan,
  times: Pick<FollowOptions, 'timeoutMs' | 'graceMs'>,
  args: Args,
  io: Io,
): Promise<WaitOutcome> {
  const { change, receiver } = plan;
  // Whether the webhook's signed statements are read: always without Flux or Argo CD, and otherwise if a flag needs them.
  const isProved =
    plan.targets.length === 0 || ['server', 'state', 'ledger', 'ready'].some((flag) => args.has(flag));
  if (!isProved && args.has('trust'))
    throw new UsageError('--trust has no effect: no statements are read', 'add --server or --state');
  const sources: ProgressSource[] = isProved ? [await statementSource(plan, args, io)] : [];
  try {
    const deliverers = await deliverersOf(plan, isProved, args, io);
    sources.push(...deliverers.sources);
    const trigger = receiver === undefined ? deliverers.request : () => callReceiver(receiver, change);
    return await follow({ ...times, sources, trigger }, io);
  } finally {
    await Promise.all(sources.map((source) => source.close()));
  }
}

async function statementSource(
  { change, found, cluster: name, targets }: Plan,
  args: Args,
  io: Io,
): Promise<ProgressSource> {
  const uid = found?.project.clusters?.find((enrolled) => enrolled.name === name)?.uid;
  const cluster = { ...(name === undefined ? {} : { name }), ...(uid === undefined ? {} : { uid }) };
  const goal = args.has('ready') ? 'ready' : 'complete';
  const filter = { change, found, cluster, goal, countsDenials: targets.length === 0 } as const;
  return args.has('server') ? serverSource(args, filter, io) : ledgerSource(args, filter, io);
}

/** One source of progress for each Flux or Argo CD object, and `request`, which asks them to reconcile. */
async function deliverersOf(
  { targets, change: { id, revision } }: Plan,
  isProved: boolean,
  args: Args,
  io: Io,
) {
  const nothing = async (): Promise<void> => undefined;
  if (targets.length === 0) return { sources: [], request: nothing };
  if (revision === undefined && !isProved)
    throw new UsageError(
      `record ${id} states no revision, so the status of a deliverer cannot show that this change is applied`,
      'add --revision COMMIT, or follow the statements of the webhook too with --server or --state',
    );
  const { openClusterApi } = await import('../../kube/index.ts');
  const api = await openClusterApi(kubeconfigOptions(args, io));
  return {
    sources: targets.map((target) => delivererSource(api, target, { revision, isProved })),
    request: args.has('read-only') ? nothing : reconcileRequester(api, targets, io),
  };
}
