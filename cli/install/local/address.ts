// SPDX-License-Identifier: Apache-2.0
// For `install --local`: finds the address under which the API server reaches this machine, and free ports.
import { hash } from 'node:crypto';
import { BlockList, createServer, isIPv4 } from 'node:net';
import type { NetworkInterfaceInfo } from 'node:os';
import { at, listAt, textAt } from '../../../base/json/fields.ts';
import { isLoopback } from '../../../base/proxy.ts';
import { UsageError } from '../../exit.ts';

export interface LocalAddress {
  /** The name or address that the API server calls. */
  readonly called: string;
  /** The address that the server listens on. */
  readonly listen: string;
}

type Interface = Pick<NetworkInterfaceInfo, 'address' | 'cidr' | 'internal'>;

const LOOPBACK = '127.0.0.1';
/** The names under which containers in a virtual machine reach the loopback of its host. */
const FORWARDED = /^host\.(?:docker|containers|k3d|lima)\.internal$/;

/**
 * Chooses the address from the flag, or else from the cluster's nodes. A node in a network of this machine, as with kind on Linux, calls our
 * address in that network. @throws {UsageError} if nothing shows that the cluster runs on this machine
 */
export function localAddress(
  stated: string | undefined,
  { server, nodes }: { readonly server: string; readonly nodes: readonly unknown[] },
  interfaces: readonly Interface[],
): LocalAddress {
  const called = stated ?? detected(server, nodes, interfaces);
  if (called === undefined)
    throw new UsageError(
      `the cluster at ${JSON.stringify(server)} does not seem to run on this machine`,
      'name this machine as the API server reaches it, with --address HOST; or install into the cluster, with --image',
    );
  if (!/^[a-z0-9.-]+$/i.test(called))
    throw new UsageError(
      `--address ${JSON.stringify(called)} must be a host name or an IPv4 address`,
      'leave out the scheme and the port',
    );
  if (interfaces.some(({ address }) => address === called)) return { called, listen: called };
  return { called, listen: called === 'localhost' || FORWARDED.test(called) ? LOOPBACK : '0.0.0.0' };
}

function detected(
  server: string,
  nodes: readonly unknown[],
  interfaces: readonly Interface[],
): string | undefined {
  const url = new URL(server);
  const forwarded = nodes.map(forwardedName).find((name) => name !== undefined);
  if (forwarded === undefined) return isLoopback(url) ? LOOPBACK : undefined;
  const addresses = nodes
    .flatMap((node) => listAt(node, 'status', 'addresses'))
    .flatMap((one) => (at(one, 'type') === 'InternalIP' ? (textAt(one, 'address') ?? []) : []));
  const shared = interfaces.find((one) => addresses.some((address) => isInNetwork(address, one)));
  return shared?.address ?? forwarded;
}

/** The name of the host for a node that is a container or a virtual machine on it. */
function forwardedName(node: unknown): string | undefined {
  const [name = '', provider = ''] = [textAt(node, 'metadata', 'name'), textAt(node, 'spec', 'providerID')];
  if (provider.startsWith('kind://podman/')) return 'host.containers.internal';
  const isMinikube = at(node, 'metadata', 'labels', 'minikube.k8s.io/name') !== undefined;
  const isDocker = provider.startsWith('kind://') || name.startsWith('k3d-') || name === 'docker-desktop';
  return isDocker || isMinikube ? 'host.docker.internal' : undefined;
}

function isInNetwork(address: string, { address: own, cidr, internal }: Interface): boolean {
  if (internal || cidr === null || !isIPv4(own) || !isIPv4(address)) return false;
  const network = new BlockList();
  network.addSubnet(own, Number(cidr.split('/')[1]));
  return network.check(address);
}

/** Whether a server could listen there now. */
export const isFree = (host: string, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, host, () => server.close(() => resolve(true)));
  });

/** Below the range that systems use for outgoing connections. */
const PORTS = { first: 20_000, count: 10_000, tried: 50 } as const;

/** A free port whose successor is free on loopback, for the web UI. Each cluster starts at another one. @throws {UsageError} */
export async function freePorts(host: string, uid: string): Promise<number> {
  const first = PORTS.first + (hash('sha256', uid, 'buffer').readUInt32BE() % PORTS.count);
  for (let port = first; port < first + PORTS.tried; port += 2)
    if ((await isFree(host, port)) && (await isFree(LOOPBACK, port + 1))) return port;
  throw new UsageError(
    `no server can listen on ${host}`,
    'name another address of this machine with --address',
  );
}
