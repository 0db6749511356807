// SPDX-License-Identifier: Apache-2.0
// `deploy --rollback`: returns to the application's previous set. After a rollback the same command stays with that set, so an interrupted run
// is finished, and never goes back twice.
import { parseStrict } from '../../base/json/strict.ts';
import { firstFew } from '../../base/text.ts';
import { restsOnRecord, statementsBehind } from '../../engine/delivery/bundle/behind.ts';
import { isSecretId } from '../../engine/delivery/drift/inspection.ts';
import { isDefinitionId } from '../../engine/delivery/ids.ts';
import { idOf } from '../../engine/delivery/request/state.ts';
import { isSummary } from '../../reports/summary/shape.ts';
import { UsageError } from '../exit.ts';
import { listChanges, readStatements, requestRollback } from '../server/changes.ts';
import type { Server } from '../server/server.ts';
import { type Writes, write } from './apply.ts';
import { inCluster, isDelegated, prepareDelivery } from './delivery.ts';
import type { Apply, Change, Deployment, InCluster, Plan, ProvedSet } from './deployment.ts';
import { PREVIOUS } from './flags.ts';
import { differencesFrom, documentsOf } from './helm/compare.ts';
import { findRelease } from './helm/find.ts';
import {
  conflictFlags,
  isUnfinished,
  type Release,
  type Revision,
  refuseUnreleasable,
} from './helm/release.ts';
import { streamSource } from './helm/render.ts';
import { undoFields } from './helm/resume.ts';
import { isHookObject, leftBehind, only, withLiveValues } from './objects.ts';
import { allowedSet } from './request.ts';

/**
 * The only application of an environment. The recent changes alone could hide an older application, so the overview must agree.
 * Rejects with {UsageError} if there is none, or there may be several
 */
export async function onlyApplication(
  server: Server,
  environment: string,
  instance?: string,
): Promise<string> {
  const recent = await listChanges(server, environment);
  const path = `/v1/reports/summary?${new URLSearchParams({ environment })}`;
  const summary = await server.call({ path, resultName: 'summary' }).then(
    (bytes) => parseStrict(bytes)?.value,
    () => undefined,
  );
  const running =
    isSummary(summary) && summary.incomplete.length === 0
      ? (summary.environments.find(({ name }) => name === environment)?.changes?.running ?? [])
      : [];
  const names = new Set(running.map((one) => recent.find(({ set }) => set === one.set)?.application));
  // Another instance of `review/*` is never meant.
  for (const name of names)
    if (instance !== undefined && name?.startsWith(`${instance}/`) === false) names.delete(name);
  const [only] = names;
  if (names.size === 1 && only !== undefined) return only;
  const known = [...new Set(recent.map(({ application }) => JSON.stringify(application)))];
  throw new UsageError(
    'the application needs a name',
    `add --application NAME${known.length === 0 ? '' : `; recently changed: ${firstFew(known, 10)}`}`,
  );
}

/** Rejects with {UsageError} if there is nothing to return to; {ClusterError} CLUSTER_* */
export async function planRollback(run: Deployment): Promise<Plan> {
  const { args, server, environment, application, current, undone } = run;
  const target = targetOf(run);
  const newer = target === current ? undone : current;
  const added = leftBehind(newer?.objects, target.objects);
  const objects = only(target.objects, (_id, json) => !isHookObject(json));
  const byHelm = isDelegated(run)
    ? undefined
    : await prepareHelm(target, { objects, deletes: added }, inCluster(run));
  const apply =
    byHelm ??
    (await prepareDelivery(
      { objects: args.has('gitops') ? objects : await withLiveValues(objects, run.cluster), deletes: added },
      run,
    ));
  async function ask(): Promise<Change> {
    const rollback = { application, set: target.set, reason: args.text('reason') };
    const {
      page,
      statements: bundled,
      ...content
    } = await requestRollback(server, environment.name, rollback);
    // The objects were verified before, so the response can only confirm them.
    const allowed = allowedSet(
      { ...content, objects: target.content.objects, listing: target.content.listing },
      run,
    );
    const statements = bundled ?? (await statementsOf(allowed, run));
    const view = {
      state: 'released',
      note: '',
      version: '',
      isKnown: true,
      approvals: [],
      titles: [],
    } as const;
    return { ...allowed, view: { ...view, statements, ...(page !== undefined && { page }) } };
  }
  return { ask, apply: (change) => apply({ ...change, deletes: added }) };
}

/** The statements that the record of a set rests on, from a server that sends none with a rollback. */
async function statementsOf(
  { predicate }: ProvedSet,
  { server, environment }: Deployment,
): Promise<readonly string[]> {
  const files = (await readStatements(server, environment.name)).map((bytes) => ({ bytes }));
  return statementsBehind(restsOnRecord(predicate), files).map(({ bytes }) =>
    Buffer.from(bytes).toString('base64'),
  );
}

function targetOf({ args, io, application, current, previous, undone }: Deployment): ProvedSet {
  const named = args.text('rollback') ?? PREVIOUS;
  const isRepeated = named === PREVIOUS && current !== undefined && undone !== undefined;
  if (isRepeated) {
    const further = previous === undefined ? '' : `; to go back further, use --rollback=${idOf(previous)}`;
    io.err(
      `note: change ${idOf(undone)} was rolled back already, so this run finishes that rollback${further}\n`,
    );
    return current;
  }
  const target =
    named === PREVIOUS
      ? previous
      : [previous, current].find((one) => one?.set.startsWith(named) && named.startsWith(idOf(one)));
  if (target !== undefined) return target;
  throw previous === undefined
    ? new UsageError(
        `application ${JSON.stringify(application)} has no earlier change to return to`,
        'countersign status shows the applications; choose one with --application NAME',
      )
    : new UsageError(
        `${JSON.stringify(named)} is not the id of the previous change`,
        `a rollback goes back one change at a time: use --rollback=${idOf(previous)}`,
      );
}

/** Prepares `helm rollback`. Undefined if Helm has no revision with the objects of the set. */
async function prepareHelm(target: ProvedSet, writes: Writes, run: InCluster): Promise<Apply | undefined> {
  const release = await findRelease(run.current?.objects ?? target.objects, writes.deletes, run);
  if (release === undefined) return undefined;
  const history = await release.history();
  const fitting: Revision[] = [];
  for (const revision of history.toReversed()) {
    if (await hasObjects(revision, target, release, run)) fitting.push(revision);
    if (fitting.some((one) => !isUnfinished(one))) break;
  }
  const [last, wanted] = [history.at(-1), fitting.at(-1)];
  if (last === undefined || wanted === undefined) {
    run.io.err('note: Helm no longer has a revision with these objects, so they are applied without Helm\n');
    return undefined;
  }
  const { current } = run;
  const isAbandoned =
    isUnfinished(last) &&
    fitting[0] !== last &&
    current !== undefined &&
    target !== current &&
    !(await hasObjects(last, current, release, run));
  if (isAbandoned && run.args.text('rollback') === PREVIOUS)
    throw new UsageError(
      `revision ${last.number} of the release is ${last.status}, but it has changed nothing: change ${idOf(current)} still runs`,
      `to leave that change as well, use --rollback=${idOf(target)}`,
    );
  // A set lacks the values of Secrets, so they cannot be tried.
  await refuseUnreleasable(
    release,
    { ...writes, objects: only(writes.objects, (id) => !isSecretId(id)) },
    run,
  );
  const stored = await release.stored(wanted.number);
  const inRelease = documentsOf(streamSource(release.name, stored.stream), {
    ...run,
    namespace: release.namespace,
  });
  const definitions = await withLiveValues(
    only(writes.objects, (id) => isDefinitionId(id) && !inRelease.has(id)),
    run.cluster,
  );
  return async ({ deletes }) => {
    await write({ objects: definitions, deletes: [] }, run);
    const newer = history.findLast((one) => !fitting.includes(one));
    if (fitting[0] === last && isUnfinished(last) && newer !== undefined && !stored.isServerSide)
      await undoFields(newer.number, wanted.number, release, run);
    if (wanted !== last || last.status !== 'deployed')
      await release.change([
        'rollback',
        release.name,
        String(wanted.number),
        ...conflictFlags(release, stored),
      ]);
    await write({ objects: new Map(), deletes }, run);
  };
}

/** Whether a revision has the objects of a set. It lacks the definitions of `crds/`. */
async function hasObjects(
  { number }: Revision,
  { objects }: ProvedSet,
  release: Release,
  { reader, found }: InCluster,
): Promise<boolean> {
  const source = streamSource(release.name, (await release.stored(number)).stream);
  const reading = { reader, found, namespace: release.namespace };
  const stored = documentsOf(source, reading);
  return (
    differencesFrom(
      only(objects, (id) => stored.has(id) || !isDefinitionId(id)),
      source,
      reading,
    ).length === 0
  );
}
