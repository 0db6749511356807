// SPDX-License-Identifier: Apache-2.0
// Everything that a run starts: a whole cluster, PostgreSQL, and three replicas of the webhook behind a balancer.
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { grant, serviceAccount } from '../cluster/accounts.ts';
import { call, must } from '../cluster/api.ts';
import type { ClusterPrograms } from '../cluster/build.ts';
import { deployment, PATHS } from '../cluster/checks/objects.ts';
import { type Office, type OfficeOptions, openOffice } from '../cluster/delivery/office.ts';
import { baseline } from '../cluster/healing/objects.ts';
import { type Postgres, startPostgres } from '../cluster/postgres.ts';
import { freePort, type Running, waitFor } from '../cluster/process.ts';
import { startWholeCluster, type WholeCluster } from '../cluster/whole.ts';
import { createNamespace } from '../cluster/workloads.ts';
import { type Balancer, startBalancer } from './balancer.ts';
import { BANK, createBank } from './deliveries.ts';
import { createWorkloads } from './goals.ts';
import { type Fault, REPLICAS } from './plan.ts';
import { type Replica, startReplica } from './replicas.ts';
import { postgresVictim, supervise, type Victim } from './victims.ts';

/** The running parts. */
export interface World {
  readonly cluster: WholeCluster;
  readonly office: Office;
  readonly postgres: Postgres;
  readonly balancer: Balancer;
  readonly replicas: readonly Replica[];
  readonly victims: Readonly<Record<Exclude<Fault['part'], 'replica' | 'webhook' | 'node'>, Victim>>;
  readonly directory: string;
}

/** The rules alone guard most of the workload. `production` is the protected environment, to which deliveries.ts delivers. */
const PROJECT: OfficeOptions = {
  project: { unmapped: 'warn' },
  environment: { namespaces: [BANK], completeWithin: '10s' },
  others: [
    {
      ...{ name: 'shop', tier: 'production', namespaces: ['shop', 'preview-*'], clusterScoped: true },
      ...{ failOn: 'high', existing: 'warn' },
      packs: [baseline({ parameters: { 'images.registry': { registries: ['registry.k8s.io'] } } })],
    },
  ],
};

/** Starts all parts. The workloads are created first, so that they are older than the webhook. */
export async function startWorld(
  programs: ClusterPrograms,
  directory: string,
  ended: (running: Running) => void,
): Promise<World> {
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'), {
    people: ['alice', 'mallory'],
  });
  const postgres = await startPostgres();
  await createNamespace(cluster.access, 'shop');
  await Promise.all([createWorkloads(cluster.access), createBank(cluster.access)]);
  const office = await openOffice(directory, PROJECT);
  const ports = await Promise.all(REPLICAS.map(() => freePort()));
  const balancer = await startBalancer(ports);
  const flags = await install(cluster, office.projectFile, balancer);
  const replicas = await Promise.all(
    ports.map((port, index) =>
      startReplica({ name: `replica-${index + 1}`, port, directory, ledger: postgres.url, flags, ended }),
    ),
  );
  const victims = {
    postgres: postgresVictim(postgres),
    etcd: supervise(cluster.etcd, ended),
    'kube-apiserver': supervise(cluster.apiServer, ended),
    'kube-controller-manager': supervise(cluster.controllerManager, ended),
    'kube-scheduler': supervise(cluster.scheduler, ended),
  };
  const world = { cluster, office, postgres, balancer, replicas, victims, directory };
  await waitForReplicas(world);
  equipAuditor(world);
  const isEvaluated = async (): Promise<true | undefined> =>
    (await call(cluster.access, 'POST', `${PATHS.deployments}?dryRun=All`, deployment('trial', 'unsafe')))
      .status === 403 || undefined;
  await waitFor('the API server asks the webhook', isEvaluated, { patienceMs: 60_000 });
  return world;
}

/** Waits until the balancer sends connections to all three replicas. */
export async function waitForReplicas({ balancer }: World): Promise<void> {
  await waitFor('all replicas are ready', () => balancer.ready().length === REPLICAS.length || undefined, {
    patienceMs: 180_000,
  });
}

/** Copies the keys before any fault, so that a replica which later signs with another key fails the verification. */
function equipAuditor({ replicas, directory }: World): void {
  mkdirSync(join(directory, 'auditor'), { mode: 0o700 });
  for (const { stateFile } of replicas.slice(0, 1))
    for (const file of ['trust.json', 'ledger.key'])
      copyFileSync(stateFile(file), join(directory, 'auditor', file));
}

/** Creates what the chart would create, and returns the flags that all replicas share. */
async function install({ access }: WholeCluster, project: string, balancer: Balancer): Promise<string[]> {
  const account = { namespace: 'countersign', name: 'countersign' };
  await createNamespace(access, account.namespace);
  const { kubeconfig } = await serviceAccount(access, account.namespace, account.name);
  await grant(access, 'cluster-admin', account);
  await must(access, 'POST', '/api/v1/namespaces/countersign/secrets', { metadata: { name: 'keys' } });
  return [
    ...['--project', project, '--kubeconfig', kubeconfig, '--namespace', account.namespace],
    ...['--register', '--url', `https://127.0.0.1:${balancer.port}`, '--secret', 'keys'],
  ];
}
