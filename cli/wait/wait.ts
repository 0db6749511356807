// SPDX-License-Identifier: Apache-2.0
// `countersign wait`: lets a pipeline wait until an approved change is applied in a cluster.
// change.ts and requested.ts find the change, statements.ts and deliverers.ts are the sources of progress, follow.ts polls them, and report.ts prints the
// result.

import { isProtected } from '../../engine/config/delivery.ts';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject, type LoadedProject } from '../../project/project.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, UsageError } from '../exit.ts';
import { kubeconfigOptions } from '../flags/kubeconfig.ts';
import { environmentOf } from '../flags/project.ts';
import type { Io } from '../io.ts';
import { parseTargets, reserveReportSpace, stageTexts } from '../output/report.ts';
import { askedProject, refuseServerFlags, withAskedServer } from '../server/asked.ts';
import { protectedEnvironment } from '../server/find.ts';
import { namedServer } from '../server/named.ts';
import type { Server, ServerCalls } from '../server/server.ts';
import { approvalRefusal, type FollowedChange, findFollowedChange } from './change.ts';
import { delivererSource, type GitOpsObject, gitOpsObjectsOf, reconcileRequester } from './deliverers.ts';
import { durationOf, WAIT_FLAGS } from './flags.ts';
import { type FollowOptions, follow, type ProgressSource, type WaitOutcome } from './follow.ts';
import { callReceiver, type Receiver, receiverOf } from './receiver.ts';
import { isReport, REPORTS } from './report.ts';
import { changeIdOf, requestedChange } from './requested.ts';
import { ledgerSource, serverSource } from './statements.ts';

export const wait: Command = {
  name: 'wait',
  summary: 'Follows a change until it is applied, partial, denied or timed out.',
  positionals: '[ID|BUNDLE|RECORD]',
  details: [
    "Reads the webhook's signed statements, the status of Flux or Argo CD, or both. All of them must say that the change is applied.",
    "ID is a change that countersign deploy has sent to the Project's server. It also waits for the approvals of that change.",
    'Without an argument, it follows the newest allowed check of the environment in the ledger.',
    'Exit code: 0 applied; 1 denied; 5 a source cannot be read or verified; 6 partial, drifted, failed, or admitted but not confirmed; 7 timed out.',
  ].join('\n'),
  flags: WAIT_FLAGS,
  run,
};

export const EXITS: Readonly<Record<WaitOutcome['result'], ExitCode>> = {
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
  /** The Project's server, if it is asked. */
  readonly server: (Server & ServerCalls) | undefined;
}

async function run(args: Args, io: Io): Promise<ExitCode> {
  const times = { timeoutMs: durationOf(args, 'timeout', '15m'), graceMs: durationOf(args, 'grace', '1m') };
  const reports = reportsOf(args);
  const [targets, receiver] = [gitOpsObjectsOf(args), receiverOf(args, io)];
  const found = findProject(args.text('project'), openYamlReader(findInstallation().toolchain));
  const asked = askedProject(args, found);
  const plan = { found, targets, receiver };
  if (asked !== undefined) {
    if (args.has('env')) environmentOf(args, asked.project);
    return withAskedServer(asked, args, io, (server) =>
      waitFor({ ...plan, server }, { times, reports }, args, io),
    );
  }
  refuseServerFlags(args, [
    ...(args.has('server') ? ['id-token'] : []),
    ...(targets.length > 0 ? ['kubeconfig', 'context'] : []),
  ]);
  return waitFor({ ...plan, server: undefined }, { times, reports }, args, io);
}

type Times = Pick<FollowOptions, 'timeoutMs' | 'graceMs'>;

async function waitFor(
  plan: Omit<Plan, 'change' | 'cluster'>,
  { times, reports }: { readonly times: Times; readonly reports: ReturnType<typeof reportsOf> },
  args: Args,
  io: Io,
): Promise<ExitCode> {
  const { found, server, receiver } = plan;
  // A report that cannot be written must be noticed before the wait.
  reserveReportSpace(reports).drop();
  const [id, sinceMs] = [changeIdOf(args), io.now().getTime()];
  const requested =
    server && id
      ? await requestedChange(server, { id, untilMs: sinceMs + times.timeoutMs }, args, io)
      : undefined;
  const waitedMs = requested === undefined ? 0 : io.now().getTime() - sinceMs;
  const change =
    requested?.change ?? (await findFollowedChange(args, environmentNameOf(args, plan), io, server));
  const cluster =
    args.text('cluster') ??
    found?.project.environments.find(({ name }) => name === change.environment)?.cluster;
  const refusal =
    change.refusal ?? (receiver && (await approvalRefusal(change, { found, cluster, now: io.now() })));
  const outcome =
    refusal === undefined
      ? await followPlan(
          { ...plan, change, cluster },
          { ...times, timeoutMs: Math.max(0, times.timeoutMs - waitedMs) },
          args,
          io,
        )
      : requested?.isWaiting
        ? unreleased(refusal.message, waitedMs)
        : refused(`record ${change.id} does not count: ${refusal.message}`);
  // Formats each report, and then (`place`) writes them all.
  stageTexts(reports, io, ({ format }) => (isReport(format) ? REPORTS[format](outcome, change) : '')).place();
  return EXITS[outcome.result];
}

/** With a server, `--env` may be left out if only one environment is protected. */
function environmentNameOf(args: Args, { found, server }: Pick<Plan, 'found' | 'server'>): string {
  const isImplied = server !== undefined && found?.project.environments.some(isProtected);
  const environment =
    found && (isImplied ? protectedEnvironment(found, args) : environmentOf(args, found.project));
  const name = environment?.name ?? args.text('env');
  if (name !== undefined) return name;
  throw new UsageError('--env is missing', 'name the environment that the change is for');
}

const unreleased = (message: string, waitedMs: number): WaitOutcome => ({
  result: 'timed-out',
  seconds: Math.round(waitedMs / 1_000),
  sources: [{ source: 'server', state: 'waiting', message }],
});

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
async function followPlan(plan: Plan, times: Times, args: Args, io: Io): Promise<WaitOutcome> {
  const { change, receiver } = plan;
  // Whether the webhook's signed statements are read: always without Flux or Argo CD, and otherwise with a server or if a flag needs them.
  const isProved =
    plan.targets.length === 0 ||
    plan.server !== undefined ||
    ['server', 'state', 'ledger', 'ready'].some((flag) => args.has(flag));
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
  { change, found, cluster: name, targets, server }: Plan,
  args: Args,
  io: Io,
): Promise<ProgressSource> {
  const uid = found?.project.clusters?.find((enrolled) => enrolled.name === name)?.uid;
  const cluster = { ...(name === undefined ? {} : { name }), ...(uid === undefined ? {} : { uid }) };
  const goal = args.has('ready') ? 'ready' : 'complete';
  const filter = { change, found, cluster, goal, countsDenials: targets.length === 0 } as const;
  const calls = args.has('server') ? namedServer(args, io) : server;
  return calls === undefined ? ledgerSource(args, filter, io) : serverSource(calls, args, filter, io);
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
