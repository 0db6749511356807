// SPDX-License-Identifier: Apache-2.0
// Opens the server that the Project names: finds it, verifies its key, and sends each request with the caller's credential.
import { errorField } from '../../base/error.ts';
import type { Environment } from '../../engine/config/project.ts';
import { type ServerSettings, serversOf } from '../../engine/config/server.ts';
import { trustOf } from '../../project/people/standing.ts';
import { type Connection, type ServerAddress, socketErrorOf } from '../../project/server/connection.ts';
import { provenConnection } from '../../project/server/proof.ts';
import { readTrustFile } from '../../project/trust_file.ts';
import { UsageError } from '../exit.ts';
import { currentUid, forwardedAddress } from './cluster.ts';
import { type CallerContext, type Credential, chooseCredential } from './credential.ts';
import { settingsFor } from './find.ts';
import type { Server, ServerCalls, ServerRequest } from './server.ts';

/** Without `environment` it is the Project's only server, or else the one in the cluster of the current context. */
type ServerChoice = CallerContext & { readonly environment?: Environment | undefined };

/**
 * Resolves when the server has proved its key. The caller closes it.
 * Rejects with {UsageError}; {AttestError} SERVER_* | TRUST_*; {ClusterError} CLUSTER_*
 */
export async function openServer(choice: ServerChoice): Promise<Server & ServerCalls> {
  const {
    found: { project },
    args,
    io,
  } = choice;
  const settings = await settingsOf(choice);
  const file = args.text('trust');
  const trust = file === undefined ? trustOf(project) : readTrustFile(file);
  const address = { ...(await addressOf(settings, choice)), ca: settings.ca };
  let isNoted = false;
  const connect = async (): Promise<Connection> => {
    const { connection, hasNewCa } = await provenConnection(address, settings.key);
    if (hasNewCa && !isNoted)
      io.err(
        'note: the server has a new CA, which its key has signed; countersign install updates countersign.yaml\n',
      );
    isNoted ||= hasNewCa;
    return connection;
  };
  let current: Promise<Connection> | undefined = Promise.resolve(await connect());
  let isClosed = false;
  let credential: Promise<Credential> | undefined;

  /** After a failure of the network the server must prove itself again, because its pod or its CA may have changed. */
  async function attempt(request: ServerRequest, authorization: string): Promise<Uint8Array> {
    current ??= connect();
    const used = current;
    const forget = (): void => {
      if (current === used) current = undefined;
    };
    used.catch(forget);
    const connection = await used;
    return connection.send(request, authorization).catch((error: unknown) => {
      if (socketErrorOf(error) === undefined) throw error;
      forget();
      connection.close();
      throw error;
    });
  }

  return {
    settings,
    trust,
    host: address.url.host,
    async call(stated) {
      // The signature must cover the path in the form in which it is sent.
      const { pathname, search } = new URL(stated.path, 'https://server');
      const request = { ...stated, path: `${pathname}${search}` };
      credential ??= chooseCredential(choice, settings);
      const authorization = await (await credential)(request);
      // The second attempt has the same signature, so a server that has acted on the first one refuses it.
      return attempt(request, authorization).catch((error: unknown) => {
        if (isClosed || errorField(socketErrorOf(error), 'code') === undefined) throw error;
        return attempt(request, authorization);
      });
    },
    async close() {
      isClosed = true;
      (await current?.catch(() => undefined))?.close();
    },
  };
}

async function settingsOf({
  found: { project },
  environment,
  args,
  io,
}: ServerChoice): Promise<ServerSettings> {
  const all = serversOf(project);
  if (environment !== undefined || all.length <= 1) return settingsFor(project, environment);
  const uid = await currentUid(args, io);
  const current = all.find((one) => uid !== undefined && one.uid === uid);
  if (current !== undefined) return current;
  throw new UsageError(
    'the Project has several servers, and the current context shows none of their clusters',
    'choose the cluster with --context NAME, or an environment with --env NAME',
  );
}

async function addressOf(settings: ServerSettings, { args, io }: CallerContext): Promise<ServerAddress> {
  const { url, service = '' } = settings;
  if (url === undefined) return forwardedAddress(service, { settings, args, io });
  return {
    url: new URL(url),
    hint:
      new URL(url).hostname === '127.0.0.1'
        ? 'server.url in the Project is on this machine: countersign install --local starts that server'
        : 'check the network, and server.url in the Project; countersign doctor shows whether the server runs',
  };
}
