// SPDX-License-Identifier: Apache-2.0
// Installs or upgrades a chart. The request is made for the revision that Helm will create. If the release's last revision already has this
// chart with these values, the request is made for that revision, so that a repeated `deploy` is the same change.

import { setTimeout as sleep } from 'node:timers/promises';
import { isSecretId } from '../../../engine/delivery/drift/inspection.ts';
import { isDefinitionId } from '../../../engine/delivery/ids.ts';
import type { Source } from '../../../engine/manifest/index.ts';
import type { ChartSource, RenderedStream } from '../../../engine/render/index.ts';
import { type SettledRendering, settleRendering } from '../../../engine/render/stable.ts';
import { ClusterError } from '../../../kube/error.ts';
import { UsageError } from '../../exit.ts';
import { type Writes, write } from '../apply.ts';
import { type Apply, ApplyError, type Change, type InCluster } from '../deployment.ts';
import { nameInCluster } from '../flags.ts';
import { progressOf } from '../follow.ts';
import { isHookObject, only } from '../objects.ts';
import type { ProgramResult } from '../program.ts';
import {
  differencesFrom,
  documentsOf,
  hasSameSecrets,
  normalFormsOf,
  type Reading,
  unpinnedLike,
} from './compare.ts';
import {
  conflictFlags,
  contentOf,
  errorLines,
  isPending,
  isUnfinished,
  openRelease,
  type Release,
  type Revision,
  refuseUnreleasable,
} from './release.ts';
import { DRY_RUN, type HelmChart, openChart } from './render.ts';
import { refuseTwin } from './twin.ts';

/** A chart that Helm has rendered for the release. */
export interface RenderedChart extends RenderedStream {
  /** Finds out whether the objects could be applied, and touches nothing. */
  prepare(writes: Writes): Promise<Apply>;
}

interface Upgrade extends Reading {
  readonly run: InCluster;
  readonly release: Release;
  readonly chart: HelmChart;
}

/** What the release needs. With neither `done` nor `redone`, Helm adds a revision. */
interface ReleaseState extends SettledRendering {
  readonly history: readonly Revision[];
  /** The revision after which the objects were rendered. */
  readonly earlier: number;
  /** The deployed revision that has these objects already. */
  readonly done?: Revision;
  /** The unfinished revision whose place the new one takes. */
  readonly redone?: Revision;
}

/** Helm's own timeout. A younger pending revision may belong to a Helm that still runs. */
const PENDING_MS = 5 * 60_000;
const MISSING_KIND = /no matches for kind|ensure CRDs are installed/;

/** Rejects with {UsageError}; {EngineError} RENDER_FAILED; {ClusterError} CLUSTER_* */
export async function renderForRelease(source: ChartSource, run: InCluster): Promise<RenderedChart> {
  const { namespace } = source.job;
  await refuseMissingNamespace(namespace, run);
  const release = await openRelease(run.args.text('release') ?? nameInCluster(run), namespace, run);
  const history = await release.history();
  const upgrade = {
    run,
    release,
    namespace,
    reader: run.reader,
    found: run.found,
    chart: await openChart(source, release, run),
  };
  const state = await stateOf(history, upgrade);
  if (history.length === 0 && !run.args.has('release') && !run.args.has('application'))
    await refuseTwin(release, state.source);
  return {
    source: state.source,
    unstable: state.unstable,
    warnings: [],
    prepare: (writes) => prepare(writes, state, upgrade),
  };
}

/** Helm stores its release in the namespace before it applies anything, so no change can bring that Namespace along. */
async function refuseMissingNamespace(namespace: string, { cluster }: InCluster): Promise<void> {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}`;
  if ((await cluster.api.ask({ path, returnsRefusal: true })).status === 404)
    throw new ClusterError(
      'CLUSTER_REFUSED',
      `the namespace ${JSON.stringify(namespace)} does not exist, so nobody is asked`,
      { hint: 'deploy a file with the Namespace first, as an application of its own' },
    );
}

async function stateOf(history: readonly Revision[], upgrade: Upgrade): Promise<ReleaseState> {
  const { run, release, chart } = upgrade;
  const last = history.at(-1);
  const after = async (earlier: number) => ({
    history,
    earlier,
    ...settled(await renderTwice(earlier, upgrade), upgrade),
  });
  if (last === undefined || last.status === 'uninstalled') return after(0);
  const earlier = revisionBefore(last, history);
  const renderings = await renderTwice(earlier, upgrade);
  const again = { history, earlier, ...settled(renderings, upgrade) };
  const stored = chart.sourceOf((await release.stored(last.number)).stream);
  const isSame = differencesFrom(normalFormsOf(again.source, upgrade), stored, upgrade).length === 0;
  if (isSame && isUnfinished(last)) return { ...again, redone: last };
  if (isSame && last.status === 'deployed' && hasSameSecrets(stored, renderings, upgrade))
    return { ...again, done: last };
  if (!isPending(last)) return after(last.number);
  if (run.io.now().getTime() - Date.parse(last.updated) < PENDING_MS)
    throw new UsageError(
      `revision ${last.number} of the release is ${last.status} with other objects, so another Helm may still be running`,
      'repeat the command that was interrupted, or run this one again in five minutes',
    );
  return { ...again, redone: last };
}

/** Random values differ between the two renderings. So does the time, because the second one waits for the next second. */
async function renderTwice(earlier: number, { chart, run }: Upgrade): Promise<readonly [Source, Source]> {
  const first = await chart.render(earlier);
  await sleep(1000 - run.io.now().getMilliseconds());
  return [first, await chart.render(earlier)];
}

/** The revision that came before the one for which these objects were rendered. A rollback copies the objects of an earlier revision. */
function revisionBefore({ number, description, status }: Revision, history: readonly Revision[]): number {
  const named = (wanted: number): Revision | undefined => history.find((one) => one.number === wanted);
  const copied =
    status === 'pending-rollback' ? 0 : Number(/^Rollback to (\d+)$/.exec(description)?.[1] ?? 0);
  if (copied > 0 && copied < number)
    return revisionBefore(
      named(copied) ?? { number: copied, description: '', status: '', updated: '' },
      history,
    );
  return named(number - 1)?.status === 'uninstalled' ? 0 : number - 1;
}

/**
 * Leaves random values open. A chart that keeps its password with `lookup` has a random checksum only when it is installed, so a rendering
 * that fits the set in force leaves the same values open as that set.
 */
function settled([first, second]: readonly [Source, Source], upgrade: Upgrade): SettledRendering {
  const { source, unstable } = settleRendering(first, second, upgrade.reader);
  const running = upgrade.run.current?.objects;
  if (running === undefined || differencesFrom(running, source, upgrade).length > 0)
    return { source, unstable };
  return { source: { ...unpinnedLike(source, running, upgrade), printed: first.bytes }, unstable };
}

async function prepare({ objects, deletes }: Writes, state: ReleaseState, upgrade: Upgrade): Promise<Apply> {
  const { run, release, chart } = upgrade;
  const inCrds = documentsOf(chart.sourceOf(''), upgrade);
  const definitions = only(objects, (id) => inCrds.has(id));
  await refuseUnreleasable(release, { objects, deletes }, run);
  // Helm's own dry run finds objects that belong to another release.
  if (state.done === undefined && state.redone === undefined) {
    const result = await release.helm([...chart.upgrade, ...DRY_RUN]);
    if (![...objects.keys()].some(isDefinitionId) || !MISSING_KIND.test(result.err)) contentOf(result);
  }
  return async (change) => {
    const dryRun = () => release.helm([...chart.upgrade, ...DRY_RUN]);
    const [history, tried] = await Promise.all([release.history(), dryRun()]);
    const now =
      JSON.stringify(history) === JSON.stringify(state.history) ? state : await stateOf(history, upgrade);
    const isPrepared = now.redone !== undefined || definitions.size > 0;
    // The cluster must be prepared before Helm's dry run can work, so the chart is first compared as it renders now.
    if (isPrepared || now.done !== undefined)
      refuseDifferences(change, await chart.render(now.earlier), upgrade);
    if (now.redone !== undefined) await release.drop(now.redone);
    await write({ objects: definitions, deletes: [] }, run);
    if (now.done !== undefined) await repair(now.done, change, upgrade);
    else await runUpgrade(change, isPrepared ? await dryRun() : tried, upgrade);
    // Helm 3 sends no request for an unchanged Secret, and the server knows a Secret only from a request.
    const secrets = only(objects, (id, json) => isSecretId(id) && !isHookObject(json));
    for (const id of secrets.keys()) await run.cluster.patch(id, Buffer.from('{}'));
    await write({ objects: new Map(), deletes: change.deletes }, run);
  };
}

function refuseDifferences(change: Change, source: Source, upgrade: Upgrade): void {
  const lines = differencesFrom(change.objects, source, upgrade);
  if (lines.length === 0) return;
  throw new ApplyError('helm', 'Helm now renders other objects than were approved, so it was not run', [
    ...lines,
    'next: run this command again, which asks for what Helm renders now',
  ]);
}

async function runUpgrade(change: Change, result: ProgramResult, upgrade: Upgrade): Promise<void> {
  const { release, chart } = upgrade;
  if (!result.isSuccess) throw new ApplyError('helm', 'the dry run of Helm failed', errorLines(result));
  const content = contentOf(result);
  refuseDifferences(change, chart.sourceOf(content.stream), upgrade);
  await release.change([...chart.upgrade, ...conflictFlags(release, content)]);
}

/** The revision is deployed. If the cluster differs from it, Helm applies its stored objects again, so hooks and random values stay as they are. */
async function repair({ number }: Revision, change: Change, { run, release }: Upgrade): Promise<void> {
  const { state, details = [] } = await progressOf(change, run).look();
  const isIntact =
    run.current?.set === change.set &&
    state !== 'partial' &&
    !details.some((line) => line.startsWith('drift:'));
  if (isIntact) return run.say(`revision ${number} of release ${release.name} has these objects already\n`);
  await release.change([
    'rollback',
    release.name,
    String(number),
    '--no-hooks',
    ...conflictFlags(release, await release.stored(number)),
  ]);
}
