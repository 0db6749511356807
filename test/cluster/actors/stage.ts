// SPDX-License-Identifier: Apache-2.0
// What the checks of the part "actors" share.
import { type Access, field, kubectl, must } from '../api.ts';
import { expectParts, expectSame, type Tally } from '../checks/tally.ts';
import type { Scene } from '../delivery/scene.ts';
import { PATIENCE } from '../healing/scene.ts';
import { waitFor } from '../process.ts';
import type { WholeCluster } from '../whole.ts';
import { podsOf } from '../workloads.ts';

export interface Stage {
  readonly cluster: WholeCluster;
  readonly scene: Scene;
  readonly tally: Tally;
}

/** Users for which the suite itself sends requests. */
export const PLAYED = {
  deploymentController: 'system:serviceaccount:kube-system:deployment-controller',
  replicaSetController: 'system:serviceaccount:kube-system:replicaset-controller',
  certManager: 'system:serviceaccount:cert-manager:cert-manager',
  flagger: 'system:serviceaccount:flagger-system:flagger',
  scaler: 'system:serviceaccount:keda:keda-operator',
} as const;

/** Runs kubectl in `shop`. The webhook must deny it with a message that has all the parts. */
export async function denied(
  access: Access,
  args: readonly string[],
  parts: readonly string[],
  input?: object,
): Promise<undefined> {
  const { code, stderr } = await kubectl(access, ['-n', 'shop', ...args], input && JSON.stringify(input));
  expectSame(`kubectl ${args.join(' ')} fails`, code !== 0, true);
  expectParts('message', stderr, ['admit.countersign.dev" denied', ...parts]);
  return undefined;
}

/** Metadata that names a stored object as the controller. */
export async function ownedBy(access: Access, path: string): Promise<object> {
  const owner = await must(access, 'GET', path);
  const [name, uid] = ['name', 'uid'].map((key) => field(owner, 'metadata', key));
  return {
    ownerReferences: [
      { apiVersion: field(owner, 'apiVersion'), kind: field(owner, 'kind'), name, uid, controller: true },
    ],
  };
}

/** Deletes the only pod of an app, and returns the pod that replaces it. */
export async function replacePod(access: Access, app: string): Promise<unknown> {
  const [old] = await podsOf(access, 'shop', `app=${app}`);
  await must(access, 'DELETE', `/api/v1/namespaces/shop/pods/${old?.name}?gracePeriodSeconds=0`);
  const fresh = await waitFor(
    `${app} has a new pod`,
    async () => (await podsOf(access, 'shop', `app=${app}`)).find(({ uid }) => uid !== old?.uid),
    PATIENCE,
  );
  return must(access, 'GET', `/api/v1/namespaces/shop/pods/${fresh.name}`);
}
