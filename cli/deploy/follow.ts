// SPDX-License-Identifier: Apache-2.0
// Follows an applied change until the server has read it back and found it ready. With `--gitops`, it wakes and follows Flux or Argo CD too.

import { codeOf, messageOf } from '../../base/error.ts';
import { textAt } from '../../base/json/fields.ts';
import { claimedSourceOf } from '../../engine/delivery/actor/tools.ts';
import { awaitedObjects } from '../../engine/delivery/gitops/progress/ledger.ts';
import { type Progress, waiting } from '../../engine/delivery/gitops/progress/progress.ts';
import { splitObjectId } from '../../engine/delivery/ids.ts';
import { readListing } from '../../engine/record/listing.ts';
import { digestOfStatement } from '../../engine/record/revocation.ts';
import {
  delivererSource,
  type GitOpsObject,
  gitOpsObjectsOf,
  reconcileRequester,
} from '../wait/deliverers.ts';
import { follow, type ProgressSource, TRANSIENT_ERRORS, type WaitOutcome } from '../wait/follow.ts';
import { statementsOf } from '../wait/statements.ts';
import { waitingAgain } from './approvals.ts';
import { inCluster } from './delivery.ts';
import { ApplyError, type Change, type Deployment, type InCluster, type Objects } from './deployment.ts';
import { nameInCluster } from './flags.ts';
import { liveSample } from './helm/find.ts';

/** How long a failure may last. The server's last report may be from an earlier attempt. */
const GRACE_MS = 60_000;

/** The server's signed statements about the change. Denials are left out, because they may be from an earlier attempt. */
export function progressOf(
  { set, predicate, content }: Change,
  { server, found, environment, io }: Deployment,
): ProgressSource {
  const statement = Buffer.from(textAt(content.record, 'dsseEnvelope', 'payload') ?? '', 'base64');
  const { listing } = content;
  const change = {
    ...{ set, listing, environment: environment.name, id: predicate.id, time: predicate.time },
    ...{ revision: undefined, refusal: undefined, files: undefined },
    record: digestOfStatement(statement),
    objects: awaitedObjects(readListing(listing) ?? { objects: [] }),
  };
  const uid = server.settings?.uid;
  const cluster = {
    ...(environment.cluster !== undefined && { name: environment.cluster }),
    ...(uid !== undefined && { uid }),
  };
  return statementsOf(
    server,
    server.trust,
    { change, found, cluster, goal: 'ready', countsDenials: false },
    io,
  );
}

/** Waits for a server that restarts, and gives up when another change has replaced this one. A rollback begins as a replaced change. */
function patient(change: Change, run: Deployment): ProgressSource {
  const { args } = run;
  const source = progressOf(change, run);
  async function look(): Promise<Progress> {
    const progress = await source.look().catch((error: unknown) => {
      if (!TRANSIENT_ERRORS.includes(codeOf(error))) throw error;
      return waiting(messageOf(error));
    });
    // Flux and Argo CD apply in their own time, so a freeze may begin first.
    const frozen = args.has('gitops') && progress.state === 'waiting' && (await waitingAgain(change, run));
    if (frozen) throw new ApplyError('server', frozen.view.note);
    const isReplaced = / replaced this set at /.test(progress.message) && !args.has('rollback');
    return isReplaced ? { ...progress, state: 'denied' } : progress;
  }
  return { ...source, look };
}

/** The server's statements prove which objects arrived, so the revision that Flux or Argo CD reports need not be compared. */
export function followChange(
  change: Change,
  targets: readonly GitOpsObject[],
  timeoutMs: number,
  run: Deployment,
): Promise<WaitOutcome> {
  const api = run.cluster?.api;
  const deliverers =
    api === undefined
      ? []
      : targets.map((one) => delivererSource(api, one, { revision: undefined, isProved: true }));
  const trigger = api === undefined ? async () => undefined : reconcileRequester(api, targets, run.io);
  return follow(
    {
      sources: [patient(change, run), ...deliverers],
      timeoutMs,
      graceMs: GRACE_MS,
      trigger,
    },
    run.io,
  );
}

const GROUPS = {
  Kustomization: 'kustomize.toolkit.fluxcd.io',
  HelmRelease: 'helm.toolkit.fluxcd.io',
  Application: 'argoproj.io',
} as const;

/** The objects of Flux and Argo CD that apply the change: those of the flags, or else those that the cluster shows. */
export async function gitOpsTargets(objects: Objects, run: Deployment): Promise<readonly GitOpsObject[]> {
  const named = gitOpsObjectsOf(run.args);
  if (!run.args.has('gitops') || (named.length > 0 && inCluster(run))) return named;
  const found = run.cluster === undefined ? [] : await findTargets(objects, inCluster(run));
  if (found.length === 0)
    run.io.err(
      'note: no object of Flux or Argo CD was found to wake, so it applies the change in its own time; --flux or --argo-cd names one\n',
    );
  return found;
}

/** Goes by the marks of the running objects. A new application has none, so its name counts, and then its namespaces. */
async function findTargets(objects: Objects, run: InCluster): Promise<readonly GitOpsObject[]> {
  const { cluster, current } = run;
  const marked = new Map<string, GitOpsObject>();
  for (const live of await liveSample(new Map([...objects, ...(current?.objects ?? [])]), run)) {
    const source = claimedSourceOf(live, ['flux', 'argo-cd']);
    if (source === undefined) continue;
    const { kind, name, namespace = 'argocd' } = source;
    const id = `${GROUPS[kind]}/${kind}/${namespace}/${name}`;
    if (!marked.has(id) && (await cluster.read(id)) !== undefined) marked.set(id, { kind, namespace, name });
  }
  if (marked.size > 0) return [...marked.values()];
  const lists = Object.entries(GROUPS).map(async ([kind, group]) =>
    (await cluster.list(group, kind)).map((item) => {
      const [name = '', namespace = ''] = ['name', 'namespace'].map((key) => textAt(item, 'metadata', key));
      const into =
        textAt(item, 'spec', 'targetNamespace') ??
        textAt(item, 'spec', 'destination', 'namespace') ??
        namespace;
      return { target: { kind, namespace, name }, into, release: textAt(item, 'spec', 'releaseName') };
    }),
  );
  const all = (await Promise.all(lists)).flat();
  const namespaces = new Set([...objects.keys()].map((id) => splitObjectId(id).namespace));
  const byName = all.filter(({ target, release }) => [target.name, release].includes(nameInCluster(run)));
  const byNamespace = all.filter(({ into }) => namespaces.has(into));
  const only = [byName.filter((one) => byNamespace.includes(one)), byName, byNamespace, all].find(
    ({ length }) => length === 1,
  );
  return (only ?? []).map(({ target }) => target);
}
