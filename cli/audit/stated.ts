// SPDX-License-Identifier: Apache-2.0
// For `audit`: reads the open drift that the webhook has signed for the audited cluster, from its ledger or through its web UI.
import { messageOf } from '../../base/error.ts';
import { textAt } from '../../base/json/fields.ts';
import type { LoadedProject } from '../../project/project.ts';
import type { ClusterDrift } from '../../reports/summary/drift.ts';
import type { EnvironmentState } from '../../reports/summary/summary.ts';
import type { Args } from '../args.ts';
import { kubeconfigOptions } from '../flags/kubeconfig.ts';
import type { Io } from '../io.ts';
import { ledgerFromFlags } from '../ledger/locate.ts';
import { askedProject } from '../server/asked.ts';
import { expectsLedger, localDrift } from '../status/local.ts';
import { serverSummary } from '../status/server.ts';

interface StatedDrift extends Pick<ClusterDrift, 'objects' | 'count' | 'unknown' | 'asOf'> {
  /** Set if nothing shows that a server has ever compared this environment: there is no ledger, or it has no comparison. */
  readonly isUnused?: boolean;
}

const nothing = (unknown: string): StatedDrift => ({ objects: [], count: 0, unknown });

/** Rejects with {AttestError} LEDGER_* | SERVER_* if a flag names a source that cannot be read. */
export async function statedDriftOf(
  args: Args,
  io: Io,
  found: LoadedProject,
  environment: string,
): Promise<StatedDrift> {
  const asked = askedProject(args, found);
  const isRemote = args.has('server') || asked !== undefined;
  if (!isRemote && !expectsLedger(args, ledgerFromFlags(args, found)))
    return { ...nothing('there is no ledger with the statements of the webhook here'), isUnused: true };
  try {
    const drift = isRemote
      ? (await serverSummary({ found: asked, args, io })).environments.find(
          ({ name }) => name === environment,
        )?.drift
      : await localDrift(args, io, environment);
    const isUnused = (drift?.clusters ?? []).every(({ comparedAt }) => comparedAt === undefined);
    return { ...(await ofThisCluster(drift, args, io)), isUnused };
  } catch (error) {
    if (['server', 'state', 'ledger'].some((flag) => args.has(flag))) throw error;
    return nothing(messageOf(error));
  }
}

/** Several clusters may share a ledger. The uid of kube-system tells them apart; if the user may not read it, the name must do. */
async function ofThisCluster(drift: EnvironmentState['drift'], args: Args, io: Io): Promise<StatedDrift> {
  if (drift?.clusters === undefined)
    return nothing('the server reports no drift for this environment, or is of an earlier release');
  if (drift.clusters.length === 0) return nothing(drift.text.replace(/^Drift: unknown, because |\.$/g, ''));
  const [uid, name] = [await clusterUid(args, io), args.text('cluster')];
  const own = drift.clusters.filter(({ cluster }) =>
    uid !== undefined && cluster.uid !== undefined
      ? cluster.uid === uid
      : (name ?? cluster.name) === cluster.name,
  );
  const [only, other] = own;
  if (only === undefined) return nothing('the statements of the webhook are about another cluster');
  return other === undefined
    ? only
    : nothing('the environment runs in several clusters, and --cluster names none');
}

async function clusterUid(args: Args, io: Io): Promise<string | undefined> {
  const api = await (await import('../../kube/index.ts')).openClusterApi(kubeconfigOptions(args, io));
  const answer = await api.ask({ path: '/api/v1/namespaces/kube-system' }).catch(() => undefined);
  api.close();
  return textAt(answer?.value, 'metadata', 'uid');
}
