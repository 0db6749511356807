// SPDX-License-Identifier: Apache-2.0
import { HAS_POSTGRES, type Server, startServer } from '../postgres/server.ts';

/** A PostgreSQL server with one empty database. */
export interface Postgres extends Server {
  /** `postgres://countersign@127.0.0.1:PORT/NAME`. */
  readonly url: string;
}

/** Starts PostgreSQL on loopback. A server that nobody stopped ends with this process. */
export async function startPostgres(): Promise<Postgres> {
  if (!HAS_POSTGRES)
    throw new Error('the programs postgres and initdb are missing: install PostgreSQL and add them to PATH');
  const server = await startServer();
  // `crash` sends its signal before it first waits.
  process.on('exit', () => void server.crash());
  return { ...server, url: await server.database() };
}
