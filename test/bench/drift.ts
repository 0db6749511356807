// SPDX-License-Identifier: Apache-2.0
// Measures what it costs to keep comparing 10,000 approved objects with a real API server while nothing changes. A second server, whose
// protected environment is empty, runs at the same time. The cost is the difference between the two.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pluralOf } from '../../engine/delivery/reach.ts';
import { type ClusterApi, openClusterApi } from '../../kube/index.ts';
import { type Access, field, must } from '../cluster/api.ts';
import { buildCluster } from '../cluster/build.ts';
import { startControlPlane } from '../cluster/control-plane.ts';
import { type Office, openOffice } from '../cluster/delivery/office.ts';
import { type Running, waitFor } from '../cluster/process.ts';
import { serveSettings, startServe } from '../cluster/serve.ts';
import { flawlessObject } from './corpus/object.ts';
import { seededRandom } from './corpus/random.ts';
import type { Draft } from './corpus/workload.ts';
import { cpuOfTree, memoryOfTree } from './measure.ts';

const [OBJECTS, SETS, NAMESPACES, IDLE_MS] = [10_000, 50, 10, 60_000];
/** After the last set is ready, the thread that adds defaults ends, and V8 returns the memory of the start to the system. */
const QUIET_MS = 180_000;
const WRITERS = 8;

export async function benchDrift(directory: string): Promise<string> {
  const flags = ['--service-cluster-ip-range=10.0.0.0/16'];
  const plane = await startControlPlane(await buildCluster(), join(directory, 'cluster'), { flags });
  const { access } = plane;
  const empty = await protect(access, join(directory, 'empty'), ['empty']);
  const namespaces = Array.from({ length: NAMESPACES }, (_, index) => `team-${index}`);
  const full = await protect(access, join(directory, 'full'), namespaces);
  await approveAndStore(access, full);
  const servers = [await serve(access, empty, 0), await serve(access, full, SETS)];
  await sleep(QUIET_MS);
  const [without, all] = await Promise.all(servers.map(idle));
  await Promise.all([...servers, plane.apiServer, plane.etcd].map((one) => one.stop('SIGKILL')));
  if (without === undefined || all === undefined) throw new Error('measuring a server needs Linux');
  const row = (name: string, mib: number, percent: number): string =>
    `| ${name} | ${mib.toFixed(0)} MiB | ${percent.toFixed(1)} % |`;
  return [
    '| an idle server | memory | of one core |\n|---|---|---|',
    row('with an empty protected environment', without.mib, without.percent),
    row(`with ${OBJECTS} approved objects`, all.mib, all.percent),
    `${row('their cost (target: 100 MiB, 2 %)', all.mib - without.mib, all.percent - without.percent)}\n`,
  ].join('\n');
}

/** Creates the namespaces, and a Project that protects them. Its rules only warn, because the corpus was not written for them. */
async function protect(access: Access, directory: string, namespaces: readonly string[]): Promise<Office> {
  for (const name of namespaces) await must(access, 'POST', '/api/v1/namespaces', { metadata: { name } });
  const environment = { namespaces, require: ['record'], enforce: 'warn', enforceRecord: 'deny' };
  return openOffice(directory, { environment, project: { recordSources: [{ folder: 'changes' }] } });
}

/** Divides the corpus into applications. Each is approved, published and stored before the server starts. */
async function approveAndStore(access: Access, office: Office): Promise<void> {
  const api = await openClusterApi({
    kubeconfig: access.kubeconfig,
    env: {},
    isInteractive: false,
    now: () => new Date(),
  });
  const random = seededRandom(1);
  const corpus = Array.from({ length: OBJECTS }, (_, index) => flawlessObject(random, index));
  for (let index = 0; index < SETS; index++) {
    const namespace = `team-${index % NAMESPACES}`;
    const objects = corpus.splice(0, OBJECTS / SETS).map((object) => ({
      ...object,
      ...(object['kind'] === 'ClusterRole' && { kind: 'Role' }),
      metadata: { ...Object(object['metadata']), namespace },
    }));
    const { bundle } = await office.approve(objects, { checkFlags: ['--application', `app-${index}`] });
    await office.must('publish', bundle);
    const write = async (): Promise<void> => {
      for (let next = objects.pop(); next !== undefined; next = objects.pop())
        await store(api, namespace, next);
    };
    await Promise.all(Array.from({ length: WRITERS }, write));
  }
  api.close();
}

/** No controller runs, so this also gives a workload the status of a finished rollout. */
async function store(api: ClusterApi, namespace: string, object: Draft): Promise<void> {
  const { apiVersion, kind } = object;
  const base = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
  const path = `${base}/namespaces/${namespace}/${pluralOf(String(kind))}`;
  await api.ask({ method: 'POST', path, body: object });
  const replicas = field(object, 'spec', 'replicas');
  if (replicas === undefined) return;
  const counts = {
    replicas,
    updatedReplicas: replicas,
    readyReplicas: replicas,
    availableReplicas: replicas,
  };
  const status = { observedGeneration: 1, ...counts };
  const patch = { method: 'PATCH', contentType: 'application/merge-patch+json', body: { status } } as const;
  await api.ask({ ...patch, path: `${path}/${field(object, 'metadata', 'name')}/status` });
}

/** Starts a server, and waits until it has found all sets ready and no drift. */
async function serve(access: Access, office: Office, sets: number): Promise<Running> {
  const flags = ['--project', office.projectFile, '--kubeconfig', access.kubeconfig];
  const { running } = await startServe(await serveSettings(join(office.folder, '..')), 'main', flags);
  const count = (text: string): number => running.output().split(text).length - 1;
  const isDone = (): true | undefined =>
    (count('"ready":true') >= sets && count('"result":"same"') > 0) || undefined;
  await waitFor('all sets are ready, and nothing differs', isDone, { patienceMs: 900_000, running });
  return running;
}

/** The mean resident memory of a server, and its share of one core. */
async function idle({ pid }: Running): Promise<{ mib: number; percent: number } | undefined> {
  const [began, used] = [performance.now(), cpuOfTree(pid)];
  if (used === undefined) return undefined;
  const samples: number[] = [];
  for (; performance.now() - began < IDLE_MS; await sleep(1_000)) samples.push(memoryOfTree(pid));
  const seconds = (performance.now() - began) / 1000;
  return {
    mib: samples.reduce((sum, one) => sum + one) / samples.length,
    percent: (100 * ((cpuOfTree(pid) ?? used) - used)) / seconds,
  };
}
