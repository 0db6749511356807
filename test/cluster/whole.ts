// SPDX-License-Identifier: Apache-2.0
// A whole cluster on loopback. The helpers that act on it are in nodes.ts, accounts.ts, workloads.ts and postgres.ts.
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Access, must } from './api.ts';
import type { ClusterPrograms } from './build.ts';
import { type ControlPlane, startControlPlane, writeAccess } from './control-plane.ts';
import { ALIVE, addNode, NODES } from './nodes.ts';
import { freePort, type Running, start } from './process.ts';
import { waitForNamespace } from './workloads.ts';

/** A control plane with Kubernetes' own controllers, its scheduler, and three nodes that KWOK plays. */
export interface WholeCluster extends ControlPlane {
  readonly controllerManager: Running;
  readonly scheduler: Running;
  readonly kwok: Running;
  /** The access of a person from `people`. */
  readonly person: (name: string) => Access;
  /** Stops all five programs. */
  readonly stop: () => Promise<void>;
}

/** What a part may choose. */
export interface WholeClusterOptions {
  /** Users who may do everything, as fields of `system:masters`. The default is alice and bob. */
  readonly people?: readonly string[];
  /** How long a node may be silent before it counts as lost. The default is 10; Kubernetes' own is 50. */
  readonly nodeGraceSeconds?: number;
  /** Further flags of kube-apiserver. A flag that is given twice has its last value. */
  readonly flags?: readonly string[];
  /** The port on loopback at which every port-forward to a pod ends. Default: the nodes serve no port-forwards. */
  readonly forwardTo?: number;
}

const CONTROLLER_MANAGER = 'system:kube-controller-manager';
const SCHEDULER = 'system:kube-scheduler';

// One of each runs, and nobody reads their metrics.
const ALONE = ['--leader-elect=false', '--secure-port=0', '--kube-api-qps=200', '--kube-api-burst=400'];

/** Starts the cluster below `directory`, and returns when its nodes are ready and pods can be created in the namespace `default`. */
export async function startWholeCluster(
  programs: ClusterPrograms,
  directory: string,
  { people = ['alice', 'bob'], nodeGraceSeconds = 10, flags = [], forwardTo }: WholeClusterOptions = {},
): Promise<WholeCluster> {
  // KWOK may have to be built, which must not happen while the cluster runs.
  const kwokProgram = programs.kwok;
  const masters = ['kwok', ...people];
  const tokens = new Map(
    [CONTROLLER_MANAGER, SCHEDULER, ...masters].map((user) => [user, randomBytes(24).toString('hex')]),
  );
  const plane = await startControlPlane(programs, directory, {
    hasControllers: true,
    tokens: [...tokens].map(
      ([user, token]) => `${token},${user},${user}${masters.includes(user) ? ',system:masters' : ''}`,
    ),
    // Pods leave a lost node after one second instead of five minutes.
    flags: [
      '--default-not-ready-toleration-seconds=1',
      '--default-unreachable-toleration-seconds=1',
      ...flags,
    ],
  });
  const person = (user: string): Access => {
    const token = tokens.get(user);
    if (token === undefined) throw new Error(`${user} has no token: add the name to the option "people"`);
    return writeAccess(plane.access, {
      token,
      kubeconfig: join(directory, `${user.replaceAll(':', '-')}.kubeconfig`),
    });
  };
  const startAs = (user: string, name: string, program: string, more: readonly string[]): Running =>
    start({
      name,
      program,
      args: [`--kubeconfig=${person(user).kubeconfig}`, ...more],
      log: join(directory, `${name}.log`),
      env: { KWOK_WORKDIR: directory },
    });
  const controllerManager = startAs(
    CONTROLLER_MANAGER,
    'kube-controller-manager',
    programs.controllerManager,
    controllerFlags(directory, nodeGraceSeconds),
  );
  const scheduler = startAs(SCHEDULER, 'kube-scheduler', programs.scheduler, ALONE);
  const forwarding = forwardTo === undefined ? undefined : await portForwarding(directory, forwardTo);
  const kwok = startAs('kwok', 'kwok', kwokProgram, [
    ...kwokFlags(nodeGraceSeconds),
    ...(forwarding?.flags ?? []),
  ]);
  const stop = async (): Promise<void> => {
    const all = [kwok, scheduler, controllerManager, plane.apiServer, plane.etcd];
    await Promise.all(all.map((running) => running.stop('SIGKILL')));
  };
  try {
    await Promise.all([
      ...NODES.map((node) => addNode(plane.access, node)),
      waitForNamespace(plane.access, 'default'),
    ]);
    if (forwarding !== undefined)
      for (const node of NODES)
        await must(plane.access, 'PATCH', `/api/v1/nodes/${node}/status`, { status: forwarding.status });
  } catch (error) {
    await stop();
    throw error;
  }
  return { ...plane, controllerManager, scheduler, kwok, person, stop };
}

function controllerFlags(directory: string, nodeGraceSeconds: number): string[] {
  return [
    ...ALONE,
    // Each controller writes as its own service account, as in clusters made by kubeadm and by cloud providers.
    '--use-service-account-credentials',
    `--service-account-private-key-file=${join(directory, 'service-account.key')}`,
    `--root-ca-file=${join(directory, 'certificates', 'apiserver.crt')}`,
    `--flex-volume-plugin-dir=${join(directory, 'volume-plugins')}`,
    '--node-monitor-period=1s',
    `--node-monitor-grace-period=${nodeGraceSeconds}s`,
    '--node-eviction-rate=10',
    '--horizontal-pod-autoscaler-sync-period=2s',
    '--pvclaimbinder-sync-period=2s',
  ];
}

function kwokFlags(nodeGraceSeconds: number): string[] {
  return [
    `--config=${join(import.meta.dirname, 'stages.yaml')}`,
    `--manage-nodes-with-label-selector=${ALIVE}=true`,
    // KWOK renews a lease after a quarter of this time.
    `--node-lease-duration-seconds=${Math.ceil(nodeGraceSeconds * 0.8)}`,
    // These addresses only appear in the status of pods. Nothing connects to them.
    '--cidr=10.244.0.0/16',
  ];
}

/** The flags with which KWOK serves port-forwards as a kubelet does, and the status that tells the API server where. */
async function portForwarding(
  directory: string,
  target: number,
): Promise<{ flags: readonly string[]; status: object }> {
  const [port, config] = [await freePort(), join(directory, 'port-forward.json')];
  const spec = { forwards: [{ target: { address: '127.0.0.1', port: target } }] };
  writeFileSync(
    config,
    JSON.stringify({
      apiVersion: 'kwok.x-k8s.io/v1alpha1',
      kind: 'ClusterPortForward',
      metadata: { name: 'all' },
      spec,
    }),
  );
  const identity = join(directory, 'certificates', 'apiserver');
  return {
    flags: [
      `--config=${config}`,
      `--server-address=127.0.0.1:${port}`,
      `--tls-cert-file=${identity}.crt`,
      `--tls-private-key-file=${identity}.key`,
    ],
    status: {
      addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
      daemonEndpoints: { kubeletEndpoint: { Port: port } },
    },
  };
}
