// SPDX-License-Identifier: Apache-2.0
// Finds the installation of a cluster, and refuses to touch one that another tool manages.
import { at, listAt, textAt } from '../../../base/json/fields.ts';
import { UsageError } from '../../exit.ts';
import { DEFAULT_NAMESPACE } from '../../serve/cluster.ts';
import { checkedObjectName } from '../../serve/registration.ts';
import { CONFIGURATION, type Run } from '../place.ts';
import { statefulSetPath } from './pods.ts';
import { type Installed, memoryPath, readInstalled } from './settings.ts';

export const namespaceOf = ({ args, pinned }: Pick<Run, 'args' | 'pinned'>, registered?: string): string =>
  checkedObjectName(
    'namespace',
    args.text('namespace') ?? registered ?? pinned?.service?.split('/')[0] ?? DEFAULT_NAMESPACE,
  );

export interface Installation {
  readonly namespace: string;
  /** Undefined if `install` has never been run for this namespace. */
  readonly earlier: Installed | undefined;
  /** The StatefulSet, if there is one. */
  readonly running: unknown;
}

/** Rejects with {UsageError} if the cluster has a server that this command, with these flags, does not manage */
export async function findInstalled(run: Pick<Run, 'args' | 'api' | 'pinned'>): Promise<Installation> {
  const read = async (path: string): Promise<unknown> => (await run.api.ask({ path })).value;
  const configuration = await read(CONFIGURATION);
  const target = at(listAt(configuration, 'webhooks')[0], 'clientConfig');
  const registered = textAt(target, 'service', 'namespace');
  const namespace = namespaceOf(run, registered);
  const [running, earlier] = [
    await read(statefulSetPath(namespace)),
    readInstalled(await read(memoryPath(namespace))),
  ];
  const release = [configuration, running]
    .map((one) => textAt(one, 'metadata', 'annotations', 'meta.helm.sh/release-name'))
    .find(Boolean);
  if (release !== undefined)
    throw new UsageError(
      `Helm manages the server of this cluster, as the release ${JSON.stringify(release)}`,
      'go on with helm upgrade; or run helm uninstall, which keeps the ledger and the keys, and then countersign install',
    );
  if (target !== undefined && (registered === undefined ? running === undefined : registered !== namespace))
    throw new UsageError(
      `the cluster has another server, ${registered === undefined ? `at ${JSON.stringify(textAt(target, 'url'))}` : `in the namespace ${JSON.stringify(registered)}`}`,
      'remove that one first; countersign install --remove does so if install has started it',
    );
  if (running !== undefined && earlier?.objects === undefined && !run.args.has('print'))
    throw new UsageError(
      `the server in the namespace ${JSON.stringify(namespace)} was applied by another tool, such as Flux, Argo CD or kubectl`,
      'countersign install --print writes the manifests for that tool',
    );
  return { namespace, earlier, running };
}
