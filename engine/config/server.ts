// SPDX-License-Identifier: Apache-2.0
// The key `server` of the Project, which `install` writes: how commands reach the server of a cluster, and the keys that prove it.
import type { SchemaFault } from './schema.ts';
import type { Environment } from './sections.ts';
import type { Project, ServerSettings } from './shape.ts';

export type { ServerSettings };

type Servers = Pick<Project, 'server'>;

/** The servers of all clusters. The file states a single one without a list. */
export const serversOf = ({ server = [] }: Servers): readonly ServerSettings[] => [server].flat();

/** The server that decides for an environment. */
export function serverFor(
  project: Servers,
  { cluster }: Pick<Environment, 'cluster'>,
): ServerSettings | undefined {
  const all = serversOf(project);
  return all.find((one) => one.cluster === cluster) ?? all.find((one) => one.cluster === undefined);
}

/** The address to which commands connect. The audience `AUDIENCE@ADDRESS` makes an id token worthless at every other address. */
export const addressOfServer = ({ url, service = '' }: Pick<ServerSettings, 'url' | 'service'>): string =>
  url?.replace(/\/$/, '') ?? service;

/** Adds what `server` stands for: its key signs records of its environments, its ledger is trusted, and it is its own record source. */
export function withServers(project: Project): Project {
  const servers = serversOf(project);
  if (servers.length === 0) return project;
  const keys = servers.map((server) => ({
    name: server.cluster === undefined ? 'server' : `server-${server.cluster}`,
    publicKey: server.key,
    uses: ['record'],
    environments: project.environments
      .filter((one) => serverFor(project, one) === server)
      .map(({ name }) => name),
  }));
  const { trust = {}, webhookKeys = [], recordSources = [] } = project;
  return {
    ...project,
    trust: {
      ...trust,
      keys: [...(trust.keys ?? []), ...keys],
      logs: [...(trust.logs ?? []), ...servers.map(({ log }) => log)],
    },
    webhookKeys: [...webhookKeys, ...keys.map(({ name }) => name)],
    recordSources: [...recordSources, { ledger: 'own' }],
  };
}

/** Finds a server without an address, and a second server for one cluster. */
export function serverFaults(stated: Servers): readonly SchemaFault[] {
  return serversOf(stated).flatMap(({ cluster, url, service }, index, all) => {
    const pointer = Array.isArray(stated.server) ? `/server/${index}` : '/server';
    const twice =
      cluster === undefined
        ? 'only one server may be without a cluster'
        : `cluster ${JSON.stringify(cluster)} already has a server`;
    return [
      ...(all.findIndex((one) => one.cluster === cluster) < index ? [twice] : []),
      ...(url === undefined && service === undefined ? ['a server requires url or service'] : []),
    ].map((message) => ({ message, pointer }));
  });
}
