// SPDX-License-Identifier: Apache-2.0
// The work of Kubernetes' controllers during a run. Each lane sets one goal after the other.
import { type Access, call, field, must } from '../cluster/api.ts';
import {
  autoscale,
  isReady,
  isSetUp,
  type LivePod,
  pathOf,
  podsOf,
  type Workload,
  waitUntilReady,
} from '../cluster/workloads.ts';
import { GOOD_POD, inShop, OLD_POD, workload } from './objects.ts';
import type { Goal } from './progress.ts';

const of = (kind: Workload['kind'], name: string): Workload => ({ kind, namespace: 'shop', name });

const WEB = of('Deployment', 'web');
const OLD_HEALED = of('Deployment', 'old-healed');
const OLD_RESTARTED = of('Deployment', 'old-restarted');
const OLD_SCALED = of('StatefulSet', 'old-scaled');
const OLD_AGENT = of('DaemonSet', 'old-agent');

/** Creates the workloads of the lanes. Those named `old-…` break a rule. */
export async function createWorkloads(access: Access): Promise<void> {
  await must(
    access,
    'POST',
    inShop('deployments'),
    workload(WEB.name, GOOD_POD, { replicas: 2, revisionHistoryLimit: 1 }),
  );
  for (const { name } of [OLD_HEALED, OLD_RESTARTED])
    await must(
      access,
      'POST',
      inShop('deployments'),
      workload(name, OLD_POD, { replicas: 2, revisionHistoryLimit: 1 }),
    );
  await must(access, 'POST', inShop('statefulsets'), workload(OLD_SCALED.name, OLD_POD, { replicas: 1 }));
  await must(access, 'POST', inShop('daemonsets'), workload(OLD_AGENT.name, OLD_POD));
  for (const one of [WEB, OLD_HEALED, OLD_RESTARTED, OLD_SCALED, OLD_AGENT])
    await waitUntilReady(access, one);
}

/** The goals of each lane, by its name. `turn` counts from 1. */
export const LANES = {
  'a Deployment rolls out': (access, turn) => restart(access, WEB, turn),
  'an old Deployment restarts': (access, turn) => restart(access, OLD_RESTARTED, turn),
  'an old Deployment replaces a pod': (access) => replace(access, OLD_HEALED, 2),
  'an old DaemonSet replaces a pod': (access) => replace(access, OLD_AGENT, 3),
  'an autoscaler scales an old StatefulSet': (access, turn) =>
    scale(access, OLD_SCALED, turn % 2 === 0 ? 1 : 3),
  'a Job completes': runJob,
  'a new namespace is set up': (access, turn) => ({
    ask: () => create(access, '/api/v1/namespaces', { metadata: { name: `preview-${turn}` } }),
    isReached: () => isSetUp(access, `preview-${turn}`),
  }),
} satisfies Record<string, (access: Access, turn: number) => Goal>;

const read = (access: Access, one: Workload): Promise<unknown> => must(access, 'GET', pathOf(one));

function restart(access: Access, one: Workload, turn: number): Goal {
  const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date(turn * 1000).toISOString() };
  let generation: unknown;
  return {
    ask: async () => {
      const patched = await must(access, 'PATCH', pathOf(one), {
        spec: { template: { metadata: { annotations } } },
      });
      generation = field(patched, 'metadata', 'generation');
    },
    isReached: async () => {
      const object = await read(access, one);
      return (
        Number(field(object, 'metadata', 'generation')) >= Number(generation) && isReady(one.kind, object)
      );
    },
  };
}

function replace(access: Access, one: Workload, size: number): Goal {
  const pods = (): Promise<LivePod[]> => podsOf(access, 'shop', `app=${one.name}`);
  let deleted: LivePod | undefined;
  return {
    ask: async () => {
      deleted ??= (await pods())[0];
      if (deleted === undefined) throw new Error(`${one.name} has no pod`);
      const { status, message } = await call(access, 'DELETE', `${inShop('pods')}/${deleted.name}`);
      if (status !== 200 && status !== 404) throw new Error(message);
    },
    isReached: async () => {
      const others = (await pods()).filter(({ uid, node }) => uid !== deleted?.uid && node !== '');
      return others.length === size && isReady(one.kind, await read(access, one));
    },
  };
}

function scale(access: Access, one: Workload, replicas: number): Goal {
  return {
    ask: () => autoscale(access, one, replicas),
    isReached: async () => {
      const object = await read(access, one);
      return field(object, 'spec', 'replicas') === replicas && isReady(one.kind, object);
    },
  };
}

function runJob(access: Access, turn: number): Goal {
  const job = of('Job', `job-${turn}`);
  const spec = { ttlSecondsAfterFinished: 120, template: { spec: { ...GOOD_POD, restartPolicy: 'Never' } } };
  return {
    ask: () => create(access, inShop('jobs'), { metadata: { name: job.name }, spec }),
    isReached: async () => isReady('Job', await read(access, job)),
  };
}

/** A conflict counts as success: an earlier attempt was stored, and its answer was lost. */
async function create(access: Access, path: string, object: object): Promise<void> {
  const { status, message } = await call(access, 'POST', path, object);
  if (status !== 201 && status !== 409) throw new Error(`${status} ${message}`);
}
