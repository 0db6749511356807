// SPDX-License-Identifier: Apache-2.0
// `countersign deploy`: asks for a change, waits for its approvals, its soak and the end of a freeze, applies it, and confirms it.
// - plan.ts, rollback.ts and remove.ts find out what to ask for and how to apply it. They only read and make dry runs.
// - request.ts asks the server, with the links of links.ts, and approvals.ts waits.
// - delivery.ts chooses the way: the user's Helm (helm/upgrade.ts), a program (program.ts), or server-side apply (apply.ts, objects.ts, cluster.ts,
//   managers.ts). adopted.ts is for the files of `countersign adopt`.
// - follow.ts waits until the change is ready, record.ts writes its record, and report.ts prints.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openYamlReader } from '../../engine/toolchain/yaml.ts';
import { readContext } from '../../kube/kubeconfig.ts';
import { removeChange } from '../../project/changes/write.ts';
import { findInstallation } from '../../project/installation.ts';
import { findProject } from '../../project/project.ts';
import type { Args, Command } from '../args.ts';
import { type ExitCode, exitOf, UsageError } from '../exit.ts';
import { failOnOf } from '../flags/fail_on.ts';
import { kubeconfigOptions } from '../flags/kubeconfig.ts';
import { layoutOf } from '../flags/layout.ts';
import { openFetching } from '../inputs/fetching.ts';
import { RENDER_FLAGS } from '../inputs/render_flags.ts';
import { rendererFor } from '../inputs/renderer.ts';
import type { Io } from '../io.ts';
import { reportingErrors } from '../output/error_report.ts';
import { parseTargets, type ReportTarget, reserveReportSpace } from '../output/report.ts';
import { readApplication } from '../server/changes.ts';
import { clusterOf, openServer, protectedEnvironment } from '../server/index.ts';
import { type GitOpsObject, gitOpsObjectsOf } from '../wait/deliverers.ts';
import { durationOf } from '../wait/flags.ts';
import type { WaitOutcome } from '../wait/follow.ts';
import { EXITS } from '../wait/wait.ts';
import { awaitRelease, waitingAgain } from './approvals.ts';
import { type ClusterObjects, clusterObjects } from './cluster.ts';
import { isDelegated } from './delivery.ts';
import { ApplyError, type Change, type Deployment, type Plan } from './deployment.ts';
import { applicationOf, DEPLOY_FLAGS, isBareRollback } from './flags.ts';
import { followChange, gitOpsTargets } from './follow.ts';
import { planChange } from './plan.ts';
import { programsEnded } from './program.ts';
import { keepRecord } from './record.ts';
import { planRemoval } from './remove.ts';
import { showChange, showResult } from './report.ts';
import { provedSet } from './request.ts';
import { onlyApplication, planRollback } from './rollback.ts';

export const deploy: Command = {
  name: 'deploy',
  summary: 'Asks for a change, waits for its approvals, applies it, and confirms that it runs.',
  positionals: '[PATH|-]… [-- COMMAND…]',
  details: [
    'PATH is what check takes. A chart is applied by your helm, and anything else by server-side apply. Nothing is touched before the approvals.',
    'COMMAND applies the objects instead. It gets them as a List on standard input, and in the file that COUNTERSIGN_OBJECTS names.',
    'It also waits for a soak and for the end of a freeze. A rollback needs neither.',
    'You can interrupt deploy at any point: the same command continues the same change.',
    'Exit code: 0 stored and ready; 1 denied, rejected or superseded; 2 to 5 are errors; 6 partial or failed; 7 still waiting.',
  ].join('\n'),
  first: 'release values set namespace env reason ticket no-wait timeout gitops rollback remove'.split(' '),
  flags: DEPLOY_FLAGS,
  takesCommand: true,
  run,
};

async function run(args: Args, io: Io): Promise<ExitCode> {
  if (args.command !== undefined && (args.command.length === 0 || args.has('gitops')))
    throw args.has('gitops')
      ? new UsageError('--gitops and a command exclude each other', 'give one of them')
      : new UsageError('no command follows --', 'for example: countersign deploy PATH -- kubectl apply -f -');
  const targets = parseTargets(args.list('format'));
  const about = {
    version: findInstallation().version,
    paths: args.positionals,
    project: args.text('project'),
    environment: args.text('env'),
  };
  const stop = new AbortController();
  const folder = mkdtempSync(join(tmpdir(), 'countersign-deploy-'));
  const writePrivate = (name: string, content: string | Uint8Array): string => {
    writeFileSync(join(folder, name), content, { mode: 0o600 });
    return join(folder, name);
  };
  const interrupted = new Promise<undefined>((resolve) =>
    io.onStop(() => {
      stop.abort();
      void programsEnded().then(() => resolve(undefined));
    }),
  );
  try {
    const work = () =>
      withDeployment({ args, io, writePrivate, stopped: stop.signal }, targets).catch((error: unknown) => {
        if (!stop.signal.aborted) throw error;
        return interrupted;
      });
    const exit = await Promise.race([reportingErrors(work, targets, io, about), interrupted]);
    if (exit === undefined) io.err('interrupted: run the same command again to continue\n');
    return exit ?? 7;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Reads the flags, and opens the Project, the cluster and the server. */
async function withDeployment(
  start: Pick<Deployment, 'args' | 'io' | 'writePrivate' | 'stopped'>,
  targets: readonly ReportTarget[],
): Promise<ExitCode> {
  const { args, io } = start;
  const named = isBareRollback(args) ? undefined : applicationOf(args);
  // These report a wrong value before anything is read.
  durationOf(args, 'timeout', '1h');
  layoutOf(args, () => []);
  failOnOf(args);
  gitOpsObjectsOf(args);
  const installation = findInstallation();
  const reader = openYamlReader(installation.toolchain);
  const found = findProject(args.text('project'), reader);
  if (found === undefined)
    throw new UsageError(
      'there is no countersign.yaml in this folder',
      'go to its folder, or name it with --project FILE; countersign protect writes a new one',
    );
  const environment = protectedEnvironment(found, args);
  // Files that cannot be written must be noticed before people are asked.
  reserveReportSpace(targets).drop();
  for (const path of args.list('bundle')) removeChange(path);
  const server = await openServer({ found, environment, args, io });
  let cluster: ClusterObjects | undefined;
  try {
    cluster = await openCluster({ args, io, server });
    const application = named ?? (await onlyApplication(server, environment.name, args.instance));
    const sets = await readApplication(server, environment.name, application);
    const [current, previous, undone] = [sets.current, sets.previous, sets.undone].map(
      (one) => one && provedSet(one, { server, environment, application, io }),
    );
    const say = targets.some(({ format, file }) => file === undefined && format !== 'text') ? io.err : io.out;
    return await withPlan(
      {
        ...start,
        say,
        installation,
        reader,
        found,
        environment,
        application,
        server,
        cluster,
        current,
        previous,
        undone,
      },
      targets,
    );
  } finally {
    cluster?.api.close();
    await server.close();
  }
}

/** A pipeline that leaves the applying to another program may have no kubeconfig. */
async function openCluster({
  args,
  io,
  server,
}: Pick<Deployment, 'args' | 'io' | 'server'>): Promise<ClusterObjects | undefined> {
  const isOptional = isDelegated({ args }) && !args.has('kubeconfig') && !args.has('context');
  const context = await readContext(kubeconfigOptions(args, io)).catch((error: unknown) => {
    if (!isOptional) throw error;
  });
  return context
    ? clusterObjects(await clusterOf({ settings: server.settings, args, io }), context.name)
    : undefined;
}

/** The flags for rendering that also name an application or its release. */
const NAMING_FLAGS = ['release', 'namespace', 'from'];

async function withPlan(deployment: Deployment, targets: readonly ReportTarget[]): Promise<ExitCode> {
  const { args, io, installation, reader } = deployment;
  const idle = [...Object.keys(RENDER_FLAGS), 'exclude'].filter(
    (flag) => args.has(flag) && !NAMING_FLAGS.includes(flag),
  );
  if ((args.has('rollback') || args.has('remove')) && idle.length > 0)
    io.err(
      `note: nothing is rendered, so --${idle.join(', --')} ${idle.length === 1 ? 'has' : 'have'} no effect\n`,
    );
  if (args.has('rollback')) return carryOut(await planRollback(deployment), targets, deployment);
  if (args.has('remove')) return carryOut(await planRemoval(deployment), targets, deployment);
  const fetching = openFetching({ args, io, found: deployment.found, isSigned: true });
  const renderer = rendererFor({ installation, reader, find: fetching.find }, io);
  try {
    return await carryOut(await planChange(deployment, renderer, fetching), targets, deployment);
  } finally {
    await renderer.close();
  }
}

async function carryOut(
  plan: Plan,
  targets: readonly ReportTarget[],
  deployment: Deployment,
): Promise<ExitCode> {
  const { args, io } = deployment;
  const asked = await plan.ask();
  await showChange(asked, plan, deployment);
  const { decision } = asked.view;
  if (decision !== undefined && exitOf({ ...decision, verdict: 'allow' }, failOnOf(args)) === 1) {
    const sources = [
      { source: 'rules', state: 'denied', message: 'there are warnings, and --fail-on is warn' },
    ] as const;
    await showResult({ change: asked, plan, outcome: { result: 'denied', sources } }, targets, deployment);
    return 1;
  }
  const deliverers = await gitOpsTargets(asked.objects, deployment);
  const stated = args.has('timeout') ? durationOf(args, 'timeout', '1h') : undefined;
  const patience = { startMs: io.now().getTime(), timeoutMs: args.has('no-wait') ? 0 : stated };
  for (let change = asked; ; ) {
    change = await awaitRelease(change, plan, patience, deployment);
    const { state, note, isKnown } = change.view;
    if (state !== 'released' || !isKnown) {
      const isWaiting = state === 'waiting' || state === 'released';
      const message =
        state === 'released' ? 'it is approved, but a replica of the server does not know it yet' : note;
      const result = isWaiting ? 'waiting' : 'denied';
      const sources = [{ source: 'server', state: result, message }] as const;
      await showResult({ change, plan, outcome: { result, sources } }, targets, deployment);
      return isWaiting ? 7 : 1;
    }
    deployment.stopped.throwIfAborted();
    const kept = keepRecord(change, deployment);
    const outcome = await applyChange(change, plan, deliverers, deployment);
    const again = outcome.result === 'applied' ? undefined : await waitingAgain(change, deployment);
    if (again === undefined) {
      await showResult({ change, plan, outcome, kept }, targets, deployment);
      return EXITS[outcome.result];
    }
    io.err('a freeze began before the change was applied, so it waits again\n');
    change = again;
  }
}

/** Applies a released change, and follows it until it is ready. */
async function applyChange(
  change: Change,
  plan: Plan,
  deliverers: readonly GitOpsObject[],
  deployment: Deployment,
): Promise<Pick<WaitOutcome, 'result' | 'sources'>> {
  const { args, io } = deployment;
  io.err(args.has('gitops') ? 'the change is released\n' : 'the change is released; applying it\n');
  try {
    await plan.apply(change);
    return await followChange(change, deliverers, durationOf(args, 'timeout', '15m'), deployment);
  } catch (error) {
    if (!(error instanceof ApplyError)) throw error;
    const result = error.progress.state === 'denied' ? 'denied' : 'failed';
    return { result, sources: [{ source: error.source, ...error.progress }] };
  }
}
