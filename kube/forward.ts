// SPDX-License-Identifier: Apache-2.0
// Connects to a ready pod of a Service through the API server, as `kubectl port-forward` does. The bytes pass unchanged, so TLS ends at the
// pod. The API server's proxy for services would end it earlier, drop the header Authorization and verify no certificate.
import { Duplex } from 'node:stream';
import { at, isRecord, listAt, textAt } from '../base/json/fields.ts';
import { parseJson } from '../base/json/parse.ts';
import { type ClusterAccess, refusalOf } from './access.ts';
import { ClusterError } from './error.ts';
import { send } from './request.ts';
import { frameOf, messagesOf, upgrade } from './websocket.ts';

/** Each message begins with its channel. The first message of each channel then has the number of the port, in two bytes. */
const PROTOCOL = 'v4.channel.k8s.io';
const [DATA, ERRORS] = [0, 1];
const WITHIN_MS = 30_000;

export interface ServiceName {
  readonly namespace: string;
  readonly name: string;
}

/** The chart names the Role after the Service. */
const rightsHint = ({ namespace, name }: ServiceName): string =>
  `ask an administrator to bind the Role ${name}-client in the namespace ${namespace} to you; countersign install has made it`;

/**
 * Opens one connection to the Service's port `https`, or else to its first port. It needs `get` on the Service, `list` on pods, and `get`
 * and `create` on `pods/portforward`. Rejects with {ClusterError} CLUSTER_*
 */
export async function forwardTo(access: ClusterAccess, service: ServiceName): Promise<Duplex> {
  const { pod, port } = await readyPod(access, service);
  const path = `/api/v1/namespaces/${service.namespace}/pods/${pod}/portforward?ports=${port}`;
  return streamOver(await upgrade(access, path, PROTOCOL, rightsHint(service)));
}

async function readyPod(
  access: ClusterAccess,
  { namespace, name }: ServiceName,
): Promise<{ pod: string; port: number }> {
  const hint = rightsHint({ namespace, name });
  const base = `/api/v1/namespaces/${namespace}`;
  const spec = at(await read(access, `${base}/services/${name}`, hint), 'spec');
  const selector = at(spec, 'selector');
  if (!isRecord(selector))
    throw new ClusterError(
      'CLUSTER_RESOURCE',
      `the cluster has no Service ${namespace}/${name} with a selector`,
      {
        hint: 'choose the cluster with --context NAME, or run countersign install',
      },
    );
  const labelSelector = Object.entries(selector)
    .map(([key, value]) => `${key}=${String(value)}`)
    .join(',');
  const pods = listAt(
    await read(access, `${base}/pods?${new URLSearchParams({ labelSelector })}`, hint),
    'items',
  ).filter(isReady);
  // A random replica spreads the callers, and lets the next attempt avoid a broken one.
  const chosen = pods[Math.floor(Math.random() * pods.length)];
  const ports = listAt(spec, 'ports');
  const target = at(named(ports, 'https') ?? ports[0], 'targetPort');
  const offered = listAt(chosen, 'spec', 'containers').flatMap((container) => listAt(container, 'ports'));
  const [pod, port] = [
    textAt(chosen, 'metadata', 'name'),
    typeof target === 'number' ? target : at(named(offered, target), 'containerPort'),
  ];
  if (pod !== undefined && typeof port === 'number') return { pod, port };
  throw new ClusterError('CLUSTER_UNAVAILABLE', `the Service ${namespace}/${name} has no ready pod`, {
    hint: 'countersign doctor shows why the server is not ready',
  });
}

const named = (list: readonly unknown[], name: unknown): unknown =>
  list.find((one) => at(one, 'name') === name);

const isReady = (pod: unknown): boolean =>
  at(pod, 'metadata', 'deletionTimestamp') === undefined &&
  listAt(pod, 'status', 'conditions').some(
    (one) => at(one, 'type') === 'Ready' && at(one, 'status') === 'True',
  );

/** Undefined if the object is missing. */
async function read(access: ClusterAccess, path: string, hint: string): Promise<unknown> {
  const { status, body } = await send(new URL(`${access.server}${path}`), await access.options(), WITHIN_MS);
  if (status === 401) access.renew();
  if (status === 200) return parseJson(body.toString('utf8'));
  if (status === 404) return undefined;
  throw refusalOf(path, status, body, hint);
}

function streamOver(socket: Duplex): Duplex {
  const received = dataOf(socket);
  const stream: Duplex = new Duplex({
    read() {
      received.next().then(
        ({ done, value }) => stream.push(done ? null : value),
        (error: Error) => stream.destroy(error),
      );
    },
    write: (chunk: Buffer, _encoding, done) =>
      void socket.write(frameOf(Buffer.concat([Buffer.of(DATA), chunk])), done),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
    allowHalfOpen: false,
  });
  socket.on('error', (error) => stream.destroy(error));
  return stream;
}

async function* dataOf(socket: Duplex): AsyncGenerator<Buffer> {
  const begun = new Set<number | undefined>();
  for await (const message of messagesOf(socket)) {
    const [channel] = message;
    const data = message.subarray(begun.has(channel) ? 1 : 3);
    begun.add(channel);
    if (data.length === 0) continue;
    if (channel === ERRORS)
      throw new Error(`the port-forward failed: ${JSON.stringify(data.toString('utf8', 0, 500))}`);
    if (channel === DATA) yield data;
  }
}
