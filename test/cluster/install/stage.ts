// SPDX-License-Identifier: Apache-2.0
// A whole cluster in which `countersign install --image …` works as it is written. The pods of the server run by themselves, their volumes
// follow as with a kubelet, and a port-forward reaches them.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Access, field, list, must } from '../api.ts';
import { type Kubelet, openKubelet, type Replica } from '../chart/kubelet.ts';
import type { PartSetting } from '../part.ts';
import { freePort } from '../process.ts';
import { openTerminal, type Terminal } from '../script.ts';
import { startWholeCluster, type WholeCluster } from '../whole.ts';

const NAMESPACE = 'countersign';

export interface InstallStage {
  readonly cluster: WholeCluster;
  /** A terminal in the folder `cwd`, with the kubeconfig of a person of the cluster and a home folder of their own. */
  terminal(person: string, cwd: string): Terminal;
  /** The replicas that run, by the number of their pod. */
  readonly replicas: ReadonlyMap<number, Replica>;
  /** Creates volumes for the claims of the replicas. */
  addVolumes(count: number): Promise<void>;
}

/** Starts the cluster with the people alice, bob and carol, runs the checks, and stops everything. */
export async function withInstallStage(
  setting: PartSetting,
  checks: (stage: InstallStage) => Promise<void>,
): Promise<void> {
  const { programs, directory } = setting;
  const port = await freePort();
  const options = { people: ['alice', 'bob', 'carol'], nodeGraceSeconds: 120, forwardTo: port };
  const cluster = await startWholeCluster(programs, join(directory, 'cluster'), options);
  const admin = cluster.access;
  const kubelet = await openKubelet({ admin, namespace: NAMESPACE, directory, port });
  const replicas = new Map<number, Replica>();
  const stopping = new AbortController();
  const following = Promise.all(
    [0, 1, 2].map((ordinal) => follow({ admin, kubelet, replicas, ordinal }, stopping.signal)),
  );
  let volumes = 0;
  try {
    await checks({
      cluster,
      replicas,
      terminal: (person, cwd) => {
        const HOME = join(directory, `home-${person}`);
        for (const folder of [HOME, cwd]) mkdirSync(folder, { recursive: true });
        return openTerminal(setting, {
          cwd,
          env: { HOME, XDG_STATE_HOME: join(HOME, 'state'), KUBECONFIG: cluster.person(person).kubeconfig },
        });
      },
      addVolumes: async (count) => {
        for (const end = volumes + count; volumes < end; volumes++)
          await must(admin, 'POST', '/api/v1/persistentvolumes', {
            metadata: { name: `volume-${volumes}` },
            spec: {
              capacity: { storage: '10Gi' },
              accessModes: ['ReadWriteOnce'],
              hostPath: { path: join(directory, `volume-${volumes}`) },
            },
          });
      },
    });
  } finally {
    stopping.abort();
    await kubelet.close();
    await following;
    await cluster.stop();
  }
}

interface Followed {
  readonly admin: Access;
  readonly kubelet: Kubelet;
  readonly replicas: Map<number, Replica>;
  readonly ordinal: number;
}

/** Runs one pod whenever it exists. Its volumes are refreshed only when its annotations change, so nothing can rely on the periodic sync. */
async function follow({ admin, kubelet, replicas, ordinal }: Followed, signal: AbortSignal): Promise<void> {
  const path = `/api/v1/namespaces/${NAMESPACE}/pods?fieldSelector=metadata.name=countersign-${ordinal},status.phase=Running`;
  let seen: { readonly uid?: unknown; readonly annotations?: string } = {};
  for (; !signal.aborted; await sleep(300)) {
    const [pod] = await list(admin, path);
    const now = {
      uid: field(pod, 'metadata', 'uid'),
      annotations: JSON.stringify(field(pod, 'metadata', 'annotations') ?? {}),
    };
    if (now.uid !== seen.uid) {
      await replicas.get(ordinal)?.stop();
      replicas.delete(ordinal);
      // A server that does not start shows in the command that waits for it, and in its log.
      const replica = pod === undefined ? undefined : await kubelet.start(ordinal).catch(() => undefined);
      if (replica !== undefined) replicas.set(ordinal, replica);
    } else if (pod !== undefined && now.annotations !== seen.annotations) await kubelet.sync(ordinal);
    seen = now;
  }
}
