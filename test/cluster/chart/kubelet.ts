// SPDX-License-Identifier: Apache-2.0
// KWOK runs no containers, so this file runs the installed pod's `serve` on loopback. It keeps the pod's arguments, variables, volumes and
// service account, and swaps only paths, addresses and `--in-cluster`.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { type ChartObject, dataOf, podOf, writeVolume } from '../../deploy/objects.ts';
import { serviceAccount } from '../accounts.ts';
import { type Access, call, field, kubectl, must } from '../api.ts';
import { freePort, type Running, start, waitFor } from '../process.ts';
import { LAUNCHER } from '../serve.ts';

/** One replica that runs. */
export interface Replica {
  readonly running: Running;
  /** The folder of its volume. */
  readonly state: string;
  /** Reaches the replica with the CA in its state folder. */
  readonly access: Access;
  /** Takes the replica out of the Service, and stops it. */
  stop(): Promise<void>;
}

/** The nodes and the Service of one installation. */
export interface Kubelet {
  /** The address that stands for the Service. */
  readonly url: string;
  /** Runs the pod with this number, and waits until it is ready. Its volume stays from one run to the next. */
  start(ordinal: number): Promise<Replica>;
  /** Brings changed ConfigMaps into the volumes of a pod. */
  sync(ordinal: number): Promise<void>;
  /** Stops the replicas. The address then refuses every request. */
  stopAll(): Promise<void>;
  close(): Promise<void>;
}

interface Installation {
  readonly admin: Access;
  readonly namespace: string;
  readonly directory: string;
  /** The port of the Service. Default: a free one. */
  readonly port?: number;
}

/** The StatefulSet, ConfigMaps and Secrets of a namespace. */
export async function installed(admin: Access, namespace: string): Promise<readonly ChartObject[]> {
  const words = ['get', 'statefulsets,configmaps,secrets', '--namespace', namespace, '--output', 'json'];
  const { items }: { items: readonly ChartObject[] } = JSON.parse((await kubectl(admin, words)).stdout);
  return items;
}

export async function openKubelet(installation: Installation): Promise<Kubelet> {
  const { admin, namespace, directory } = installation;
  const [started, ready]: [Running[], number[]] = [[], []];
  let turn = 0;
  const service = createServer((socket) => {
    const port = ready[turn++ % ready.length];
    if (port === undefined) return void socket.destroy();
    const backend = connect(port, '127.0.0.1');
    for (const end of [socket, backend]) end.on('error', () => [socket, backend].map((one) => one.destroy()));
    socket.pipe(backend).pipe(socket);
  });
  const front = installation.port ?? (await freePort());
  await once(service.listen(front, '127.0.0.1'), 'listening');
  const url = `https://127.0.0.1:${front}`;
  const folderOf = (ordinal: number, volume: string): string => join(directory, `pod-${ordinal}`, volume);
  const mount = async (ordinal: number): Promise<readonly ChartObject[]> => {
    const objects = await installed(admin, namespace);
    for (const { name } of podOf(objects).mounts) writeVolume(objects, name, folderOf(ordinal, name));
    return objects;
  };
  const stopAll = async (): Promise<void> => {
    ready.length = 0;
    await Promise.all(started.splice(0).map((running) => running.stop('SIGTERM', 60_000)));
  };
  return {
    url,
    start: async (ordinal) => {
      const port = await freePort();
      const place = { ordinal, port, url, folderOf: (volume: string) => folderOf(ordinal, volume) };
      const running = await startPod(installation, await mount(ordinal), place);
      started.push(running);
      const state = place.folderOf('state');
      const access = await whenReady(running, state, {
        ...admin,
        url: `https://127.0.0.1:${port}`,
        token: '',
      });
      ready.push(port);
      const stop = async (): Promise<void> => {
        ready.splice(0, ready.length, ...ready.filter((other) => other !== port));
        await running.stop('SIGTERM', 60_000);
      };
      return { running, state, access, stop };
    },
    sync: async (ordinal) => void (await mount(ordinal)),
    stopAll,
    close: async () => {
      await stopAll();
      service.close();
    },
  };
}

interface PodSetup {
  readonly ordinal: number;
  readonly port: number;
  readonly url: string;
  readonly folderOf: (volume: string) => string;
}

async function startPod(
  { admin, namespace, directory }: Installation,
  objects: readonly ChartObject[],
  { ordinal, port, url, folderOf }: PodSetup,
): Promise<Running> {
  const name = `countersign-${ordinal}`;
  const { args, env, mounts } = podOf(objects);
  const pod = await must(admin, 'GET', `/api/v1/namespaces/${namespace}/pods/${name}`);
  const { kubeconfig } = await serviceAccount(
    admin,
    namespace,
    String(field(pod, 'spec', 'serviceAccountName')),
  );
  const path = (text: string): string =>
    text.replace(/(?<=^|=)\/.*/, (inside) => {
      const mount = mounts.find(({ mountPath }) => `${inside}/`.startsWith(`${mountPath}/`));
      if (mount === undefined) throw new Error(`${inside} is on no volume of the pod`);
      return join(folderOf(mount.name), inside.slice(mount.mountPath.length));
    });
  const pagesPort = await freePort();
  const swap = (arg: string): string =>
    path(arg)
      .replace(/(?:\[::\]|0\.0\.0\.0):8443/, `127.0.0.1:${port}`)
      .replace(/^--ui-listen=.*:8080$/, `--ui-listen=127.0.0.1:${pagesPort}`)
      .replace(/^--service=.*/, `--url=${url}`)
      .replace(/^--in-cluster$/, `--kubeconfig=${kubeconfig}`);
  const variables = env.map(({ name: variable, value = '', valueFrom: { fieldRef, secretKeyRef } = {} }) => {
    if (fieldRef) return [variable, String(field(pod, ...fieldRef.fieldPath.split('.')))];
    return [
      variable,
      secretKeyRef ? dataOf(objects, 'Secret', secretKeyRef.name)[secretKeyRef.key] : path(value),
    ];
  });
  return start({
    name,
    program: process.execPath,
    args: [LAUNCHER, ...args.map(swap)],
    env: Object.fromEntries(variables),
    log: join(directory, `${name}.log`),
    cwd: directory,
  });
}

async function whenReady(running: Running, state: string, replica: Access): Promise<Access> {
  const patience = { patienceMs: 180_000, running };
  await waitFor('it listens', () => running.output().includes('listening on') || undefined, patience);
  const access = { ...replica, ca: readFileSync(join(state, 'ca.crt'), 'utf8') };
  await waitFor(
    'it is ready',
    async () => (await call(access, 'GET', '/readyz')).status === 200 || undefined,
    patience,
  );
  return access;
}
