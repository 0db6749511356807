// SPDX-License-Identifier: Apache-2.0
// A verified connection to the server of an environment, as commands use it.
import type { Trust } from '../../attest/index.ts';
import type { ServerSettings } from '../../engine/config/server.ts';
import type { ServerRequest } from '../../project/server/connection.ts';

export type { ServerRequest };

export interface Server {
  /** The entry of the Project. Undefined if flags name the server. */
  readonly settings: ServerSettings | undefined;
  /** The keys and logs that must have signed the server's records. */
  readonly trust: Trust;
  /**
   * Sends a request with the caller's id token or SSH signature, and returns the body of a response with the status 200. A port-forward that
   * has broken is opened again. Rejects with {AttestError} SERVER_UNAVAILABLE | SERVER_REFUSED | SERVER_ANSWER
   */
  call(request: ServerRequest): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** The requests to a server, whether the Project or `--server` names it. `host` is its name in messages. */
export type ServerCalls = Pick<Server, 'call' | 'close'> & { readonly host: string };
