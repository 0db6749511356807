// SPDX-License-Identifier: Apache-2.0
// The server that `--server URL` names. Only its certificate is verified, and it gets only the id token of `--id-token`.
import { readSource } from '../../project/files/read.ts';
import { openConnection } from '../../project/server/connection.ts';
import type { Args } from '../args.ts';
import { UsageError } from '../exit.ts';
import { readToken } from '../flags/token.ts';
import type { Io } from '../io.ts';
import type { ServerCalls } from './server.ts';

const HINT = 'check the URL and the network; --server-ca FILE names the CA of a server of your own';

/** @throws {UsageError} if `--server` is not an https URL, or `--server-ca` has no certificate @throws {EngineError} INPUT_UNREADABLE */
export function namedServer(args: Args, io: Io, url = httpsUrlOf(args)): ServerCalls {
  const connection = openConnection({ url, ca: caOf(args), hint: HINT });
  const name = args.text('id-token');
  return {
    host: connection.host,
    // A file is read each time, so that a job can renew a token that expires.
    call: async (request) =>
      connection.send(request, name === undefined ? undefined : `Bearer ${readToken(name, io)}`),
    close: async () => connection.close(),
  };
}

function httpsUrlOf(args: Args): URL {
  const text = args.text('server') ?? '';
  const url = URL.parse(text);
  if (url?.protocol === 'https:' && url.username === '' && url.password === '' && !/[?#]/.test(text))
    return url;
  throw new UsageError(
    '--server must be an https URL without user, query and fragment',
    'for example https://countersign.example:8443',
  );
}

function caOf(args: Args): string | undefined {
  const file = args.text('server-ca');
  if (file === undefined) return undefined;
  const ca = Buffer.from(readSource(file).bytes).toString('latin1');
  if (ca.includes('-----BEGIN CERTIFICATE-----')) return ca;
  throw new UsageError(
    `--server-ca ${JSON.stringify(file)} holds no certificate`,
    'use a PEM file, such as ca.crt in the state folder of the server',
  );
}
