// SPDX-License-Identifier: Apache-2.0
// Reaches the cluster of a server through the kubeconfig, and refuses a context that leads to another cluster.
import { textAt } from '../../base/json/fields.ts';
import { parseStrict } from '../../base/json/strict.ts';
import type { ServerSettings } from '../../engine/config/server.ts';
import { type Cluster, openAccess, openCluster, clusterOf as readerOf } from '../../kube/access.ts';
import { type ClusterApi, openClusterApi } from '../../kube/api.ts';
import { ClusterError } from '../../kube/error.ts';
import { forwardTo } from '../../kube/forward.ts';
import type { ServerAddress } from '../../project/server/connection.ts';
import type { Args } from '../args.ts';
import { kubeconfigOptions } from '../flags/kubeconfig.ts';
import type { Io } from '../io.ts';

interface ClusterChoice {
  readonly settings: Pick<ServerSettings, 'uid'> | undefined;
  readonly args: Args;
  readonly io: Io;
}

/** The client for the current context. The caller closes it. Rejects with {ClusterError} CLUSTER_CONFIG if it is another cluster */
export async function clusterOf({ settings, args, io }: ClusterChoice): Promise<ClusterApi> {
  const api = await openClusterApi(kubeconfigOptions(args, io));
  try {
    await refuseOtherCluster(api, settings?.uid);
    return api;
  } catch (error) {
    api.close();
    throw error;
  }
}

/** The address of a Service (`NAMESPACE/NAME`) behind a port-forward. Rejects as `clusterOf` does */
export async function forwardedAddress(
  service: string,
  { settings, args, io }: ClusterChoice,
): Promise<ServerAddress> {
  const access = await openAccess(kubeconfigOptions(args, io));
  await refuseOtherCluster(readerOf(access, {}), settings?.uid);
  const [namespace = '', name = ''] = service.split('/');
  return {
    url: new URL(`https://${name}.${namespace}.svc`),
    dial: () => forwardTo(access, { namespace, name }),
    hint: 'the port-forward to the server failed: countersign doctor shows whether the server runs',
  };
}

/** The uid of the cluster of the current context; undefined if the user may not read it. Rejects with {ClusterError} CLUSTER_* */
export const currentUid = async (args: Args, io: Io): Promise<string | undefined> =>
  uidOf(await openCluster(kubeconfigOptions(args, io)));

async function uidOf(cluster: Cluster): Promise<string | undefined> {
  try {
    const bytes = await cluster.get('/api/v1/namespaces/kube-system');
    return textAt(bytes && parseStrict(bytes)?.value, 'metadata', 'uid') ?? '';
  } catch (error) {
    if (error instanceof ClusterError && error.code === 'CLUSTER_REFUSED') return undefined;
    throw error;
  }
}

/** Many users may not read the namespace `kube-system`. The server's key still proves the server to them. */
async function refuseOtherCluster(cluster: Cluster, uid: string | undefined): Promise<void> {
  if (uid === undefined || ((await uidOf(cluster)) ?? uid) === uid) return;
  throw new ClusterError(
    'CLUSTER_CONFIG',
    `the kubeconfig reaches ${JSON.stringify(cluster.server)}, which is not the cluster of the Project's server`,
    {
      hint: 'choose that cluster with --context NAME; if the cluster was replaced, run countersign install',
    },
  );
}
